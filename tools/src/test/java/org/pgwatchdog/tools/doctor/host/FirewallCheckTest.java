package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

class FirewallCheckTest {
    private static final String ZONES =
            """
            internal (active)
              target: default
              interfaces: eth0
              services: postgresql ssh
              ports: 9000-9010/tcp 9694/tcp
              rich rules:
            \trule family="ipv4" source address="192.0.2.0/24" port port="9999" protocol="tcp" accept

            trusted
              target: ACCEPT
              interfaces:
            """;

    private static CheckFinding check(String... ports) {
        return FirewallCheck.finding(
                FirewallCheck.parse(ZONES),
                List.of(ports),
                service -> List.of(service.equals("postgresql") ? "5432/tcp" : "22/tcp"));
    }

    @Test
    void portIsOpenThroughARangeAServiceOrARichRule() {
        assertThat(check("9000/tcp", "5432/tcp", "9999/tcp").text())
                .isEqualTo("firewalld admits 9000/tcp, 5432/tcp, 9999/tcp");
    }

    @Test
    void remedyOpensOnlyTheClosedPortsInTheZoneThatIsInUse() {
        CheckFinding finding = check("9000/tcp", "9694/udp", "5433/tcp");
        assertThat(finding.text()).isEqualTo("firewalld does not admit 9694/udp, 5433/tcp");
        assertThat(finding.remedy())
                .startsWith(
                        "firewall-cmd --permanent --zone=internal --add-port=9694/udp --add-port=5433/tcp && firewall-cmd --reload");
    }
}
