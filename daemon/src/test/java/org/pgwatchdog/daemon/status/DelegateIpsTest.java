package org.pgwatchdog.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.Samples;

class DelegateIpsTest {
    @Test
    void theOddOneIsNamedLastWithWhatToDo() {
        assertThat(
                        DelegateIps.disagreement(
                                Samples.withDelegateIps("10.0.0.5", "10.0.0.6", "10.0.0.6")))
                .contains(
                        new ClusterProblem(
                                "delegate_ip is not the same on all nodes: 10.0.0.6 on nodes 1, 2, 10.0.0.5 on"
                                        + " node 0",
                                "correct the wrong configuration file and restart the watchdog on that node"));
        assertThat(DelegateIps.disagreement(Samples.withDelegateIps("10.0.0.5", "10.0.0.5", "")))
                .get()
                .asString()
                .contains("10.0.0.5 on nodes 0, 1, none on node 2;");
    }

    @Test
    void oneAddressWrittenInTwoWaysIsOne() {
        assertThat(
                        DelegateIps.disagreement(
                                Samples.withDelegateIps("FD00::1", "fd00:0:0::0001", " fd00::1")))
                .isEmpty();
        assertThat(DelegateIps.disagreement(Samples.withDelegateIps("", "", ""))).isEmpty();
    }

    @Test
    void nodesThatAreGoneOrWereNeverHeardDoNotCount() {
        assertThat(
                        DelegateIps.disagreement(
                                Samples.withDelegateIps(WatchdogState.LOST, "10.0.0.5", "")))
                .isEmpty();
        assertThat(
                        DelegateIps.disagreement(
                                Samples.withDelegateIps(WatchdogState.DEAD, "10.0.0.5", "")))
                .isEmpty();
    }
}
