package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.Difference.Severity;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.parameters.AccessRuleComparison;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Origin;
import org.pgwatchdog.replication.parameters.ServerProfile.Setting;
import org.pgwatchdog.replication.parameters.SettingComparison;
import org.pgwatchdog.replication.rules.HostFinding;

/// The rules by which parameters and pg_hba.conf are compared.
class ConfigurationComparisonTest {
    @Test
    void lowerLimitIsAnErrorAndAHigherOneAWarning() {
        assertThat(beforeCopy("max_connections", file("200"), file("100")))
                .containsExactly(Severity.ERROR);
        assertThat(beforeCopy("max_connections", file("200"), file("1000")))
                .containsExactly(Severity.WARNING);
    }

    @Test
    void firstBaseBackupBringsThePrimarysAlterSystemAndDiscardsTheLocalOne() {
        assertThat(beforeCopy("max_connections", altered("200"), file("100"))).isEmpty();
        assertThat(beforeCopy("max_connections", file("200"), altered("200")))
                .containsExactly(Severity.ERROR);
        assertThat(beforeCopy("work_mem", file("200"), altered("200")))
                .containsExactly(Severity.WARNING);
    }

    @Test
    void alterSystemIsNotReplicatedToARunningStandby() {
        assertThat(compare("max_connections", altered("200"), altered("100"), "primary", Map.of()))
                .singleElement()
                .extracting(one -> one.trouble().remedy())
                .isEqualTo(
                        "on this host, set max_connections = '200' with ALTER SYSTEM, and restart PostgreSQL");
    }

    @Test
    void parametersOfTheHostMatterOnlyIfTheyAreCopied() {
        assertThat(beforeCopy("listen_addresses", file("192.0.2.1"), file("*"))).isEmpty();
        assertThat(beforeCopy("listen_addresses", altered("localhost, *"), file("*"))).isEmpty();
        assertThat(beforeCopy("listen_addresses", altered("192.0.2.1"), file("*")))
                .containsExactly(Severity.ERROR);

        ServerProfile local = profile("new", Map.of("ssl", file("on")));
        ServerProfile primary =
                profile("primary", Map.of("ssl_key_file", altered("/missing/server.key")));
        assertThat(new SettingComparison(primary, local, Map.of(), HostWording.LOCAL).differences())
                .extracting(one -> one.trouble().remedy())
                .containsExactly("install /missing/server.key on this host");
    }

    @Test
    void valuesThatSetupIsAboutToWriteCount() {
        Setting none = new Setting("0", "MB", Origin.DEFAULT, false, false);
        Map<String, String> planned = Map.of("wal_keep_size", "1GB");
        Setting same = new Setting("1024", "MB", Origin.FILE, false, false);
        Setting more = new Setting("5120", "MB", Origin.FILE, false, false);

        assertThat(compare("wal_keep_size", same, none, "new", planned)).isEmpty();
        assertThat(compare("wal_keep_size", none, none, "new", planned)).isEmpty();
        assertThat(compare("wal_keep_size", more, none, "new", planned))
                .extracting(one -> one.trouble().cause())
                .containsExactly("wal_keep_size is '1GB' on this host and '5GB' on the primary");
    }

    @Test
    void valuesThatMayContainAPasswordAreNotShown() {
        assertThat(compare("archive_command", file("copy a"), file("copy b"), "new", Map.of()))
                .singleElement()
                .asString()
                .contains("archive_command")
                .doesNotContain("copy a", "copy b");
        assertThat(compare("vault.api_key", file("hidden"), file(""), "new", Map.of()))
                .singleElement()
                .asString()
                .doesNotContain("hidden");
    }

    @Test
    void aDifferenceNamesItsParameterOrFile() {
        assertThat(compare("work_mem", file("1"), file("2"), "primary", Map.of()))
                .extracting(HostFinding::subject)
                .containsExactly("work_mem");
        assertThat(rules(List.of("host all guest all reject"), List.of()))
                .extracting(HostFinding::subject)
                .containsExactly("pg_hba.conf");
    }

    @Test
    void sizesAreShownInTheLargestWholeUnit() {
        assertThat(new Setting("16384", "8kB", Origin.FILE, true, false).text()).isEqualTo("128MB");
        assertThat(new Setting("1500", "kB", Origin.FILE, true, false).text()).isEqualTo("1500kB");
        assertThat(new Setting("30", "s", Origin.FILE, true, false).text()).isEqualTo("30s");
        assertThat(new Setting("-1", "8kB", Origin.FILE, true, false).text()).isEqualTo("-1");
    }

    @Test
    void accessRulesAreComparedInOrderWithoutThoseOfSetup() {
        String reject = "host all guest all reject";
        String admit = "host all all 192.0.2.0/24 md5";
        List<String> primary =
                List.of(
                        reject,
                        admit,
                        "host all all 127.0.1.1/32 scram-sha-256",
                        "host all all 192.0.2.1/32 scram-sha-256",
                        "host replication pgwatchdog 2001:db8::1/128 scram-sha-256");

        assertThat(rules(primary, List.of(reject, admit))).isEmpty();
        assertThat(rules(primary, List.of(admit, reject)))
                .singleElement()
                .asString()
                .contains("different order");
        assertThat(
                        rules(
                                primary,
                                List.of(reject, admit, "host all all 192.0.2.9/32 scram-sha-256")))
                .singleElement()
                .asString()
                .contains("192.0.2.9/32", "which the primary lacks");
    }

    private static List<HostFinding> rules(List<String> primary, List<String> local) {
        return new AccessRuleComparison(
                        "pgwatchdog", Set.of(InetAddress.ofLiteral("192.0.2.1")), HostWording.LOCAL)
                .between(withRules(primary), withRules(local));
    }

    private static ServerProfile withRules(List<String> lines) {
        Stream<HbaRule> rules = lines.stream().map(line -> HbaFile.rule(line).orElseThrow());
        return new ServerProfile(15, "", Map.of(), Optional.of(rules.toList()));
    }

    private static List<Severity> beforeCopy(String name, Setting primary, Setting local) {
        return compare(name, primary, local, "new", Map.of()).stream()
                .map(Difference::of)
                .map(Difference::severity)
                .toList();
    }

    private static List<HostFinding> compare(
            String name,
            Setting primary,
            Setting local,
            String localId,
            Map<String, String> planned) {
        return new SettingComparison(
                        profile("primary", Map.of(name, primary)),
                        profile(localId, Map.of(name, local)),
                        planned,
                        HostWording.LOCAL)
                .differences();
    }

    private static ServerProfile profile(String systemId, Map<String, Setting> settings) {
        return new ServerProfile(15, systemId, settings, Optional.empty());
    }

    private static Setting file(String value) {
        return new Setting(value, "", Origin.FILE, true, false);
    }

    private static Setting altered(String value) {
        return new Setting(value, "", Origin.ALTER_SYSTEM, true, false);
    }
}
