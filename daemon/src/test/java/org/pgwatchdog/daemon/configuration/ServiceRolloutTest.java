package org.pgwatchdog.daemon.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.configuration.ServiceCommand.Kind;
import org.pgwatchdog.daemon.configuration.ServiceCommand.Password;
import org.pgwatchdog.daemon.configuration.ServiceCommand.Result;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.servicefiles.ClientRule;
import org.pgwatchdog.daemon.servicefiles.FileEdits;
import org.pgwatchdog.daemon.servicefiles.Inheritance;
import org.pgwatchdog.daemon.servicefiles.PoolHba;
import org.pgwatchdog.replication.ConfigurationChange.Effect;

/// The commands of `config` and `access` on three nodes with real files. `ConfigurationIT` covers the running services.
class ServiceRolloutTest {
    @TempDir private Path directory;
    private final Map<Integer, ServiceNode> running = new ConcurrentSkipListMap<>();

    @BeforeEach
    void startAll() throws IOException {
        for (int id = 0; id < 3; id++) {
            start(id);
        }
        running.values().forEach(ServiceNode::keepUp);
    }

    private ServiceNode start(int id) throws IOException {
        running.put(id, new ServiceNode(id, directory.resolve("host" + id), running));
        node(id).keepUp();
        return node(id);
    }

    private ServiceNode node(int id) {
        return running.get(id);
    }

    private Result set(String name, String value) throws IOException {
        return node(0).prepare(ServiceCommand.ofParameter(Kind.SET, name, value)).set();
    }

    private Result password(String user, String text) throws IOException {
        return password(0, user, text);
    }

    private Result password(int host, String user, String text) throws IOException {
        return node(host)
                .prepare(
                        new ServiceCommand(
                                Kind.PASSWORD, user, "", 0, null, new Password(text, false), false))
                .password();
    }

    private Result applyAccess() throws IOException {
        return node(0).prepare(ServiceCommand.of(Kind.APPLY_ACCESS, 0)).applyAccess();
    }

    private List<String> details(Result result) {
        return result.services().outcomes().stream()
                .flatMap(one -> one.details().stream())
                .toList();
    }

    private List<String> findings(int id) {
        node(id).keepUp();
        return node(id).keeper.findings().stream().map(one -> one.trouble().cause()).toList();
    }

    private void assertNothingChanged() {
        assertThat(running.values())
                .allSatisfy(node -> {
                    assertThat(node.store.changes().changes()).isEmpty();
                    assertThat(node.file("pgpool.conf")).content().startsWith(ServiceNode.POOL);
                    assertThat(node.file("pgpool.conf.pgwatchdog-previous")).doesNotExist();
                    assertThat(node.serverChanges).isEmpty();
                });
    }

    @Test
    void setKeepsTheCommentsAndResetReturnsToTheFirstValue() throws IOException {
        assertThat(details(set("num_init_children", "50")))
                .contains("- num_init_children = 46", "+ num_init_children = 50");
        assertThat(set("NUM_INIT_CHILDREN", "60").services().stored()).isTrue();
        assertThat(node(2).file("pgpool.conf"))
                .content()
                .startsWith(ServiceNode.POOL.replace("46", "60"));

        var _ =
                node(1).prepare(ServiceCommand.ofParameter(Kind.RESET, "num_init_children", ""))
                        .reset();

        assertThat(node(2).file("pgpool.conf")).content().startsWith(ServiceNode.POOL);
        node(2).append("pgpool.conf", "num_init_children = 70");
        assertThat(findings(2)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                            log_min_messages     | loud | Pgpool-II reports: invalid value
                            write_function_list  | ((   | invalid pattern
                            reserved_connections | 46   | must be higher than reserved_connections
                            relcache_size        | 0    | must be between 1 and
                            relcache_size        | 1000000 | must be between 1 and
                            replication_max_loss | much | is not valid
                            backend_weight5      | 2    | a backend that the cluster does not have
                    http_listen          | 0.0.0.0:5432 | port 5432 belongs to backend 0
                    leader_listen        | 0.0.0.0:9999 | port 9999 belongs to Pgpool-II
                    """)
    void invalidValueChangesNothing(String name, String value, String reason) throws IOException {
        assertThat(details(set(name, value))).hasSize(3).allMatch(line -> line.contains(reason));
        assertNothingChanged();
    }

    @Test
    void oneRefusalLeavesAllHostsAndTheServersAsTheyWere() throws IOException {
        node(2).isPermitted = false;

        Result result = node(0).prepare(ServiceCommand.of(Kind.MAX_CLIENTS, 200)).maxClients();

        assertThat(result.services().with(Effect.REFUSED)).containsExactly(2);
        assertNothingChanged();
    }

    @Test
    void nothingIsStoredIfTheFirstHostCannotWrite() throws IOException {
        node(1).canWrite = false;

        assertThat(set("log_connections", "on").services().with(Effect.SKIPPED))
                .containsExactly(0, 2);
        assertNothingChanged();
    }

    /// The role has the new password by then, so no client could log in with the old entries.
    @Test
    void passwordReachesTheOtherHostsIfTheFirstCannotWrite() throws IOException {
        node(1).canWrite = false;

        Result result = password("app", "new");

        assertThat(result.services().with(Effect.REFUSED)).containsExactly(1);
        assertThat(result.services().stored()).isTrue();
        assertThat(node(0).file("pool_passwd")).content().contains("\napp:AES");
        assertThat(node(2).file("pool_passwd")).content().contains("\napp:AES");
    }

    /// The host of the command can lose its power while it writes its own file.
    @Test
    void passwordReachesTheOtherHostsWhileTheFirstIsStillWriting() throws IOException {
        var hasReached = new AtomicBoolean();
        node(1).beforeWrite =
                () ->
                        hasReached.set(
                                Waits.until(
                                        Duration.ofSeconds(10),
                                        Duration.ofMillis(20),
                                        () -> !node(2).store.changes().changes().isEmpty()));

        var _ = password(1, "app", "new");

        assertThat(hasReached).isTrue();
    }

    @Test
    void parameterOfAnIncludedFileIsRefused() throws IOException {
        Files.writeString(node(1).file("more.conf"), "log_connections = off\n");
        node(1).append("pgpool.conf", "include 'more.conf'");

        assertThat(details(set("log_connections", "on")))
                .anyMatch(line -> line.contains("more.conf:1 sets log_connections"));
        assertNothingChanged();
    }

    /// Pgpool-II would cache results, and never invalidate them.
    @Test
    void queryCacheIsRefusedWithoutItsDirectory() throws IOException {
        for (ServiceNode node : running.values()) {
            node.append("pgpool.conf", "memqcache_oiddir = '" + node.file("log/oiddir") + "'");
        }
        assertThat(details(set("memory_cache_enabled", "on")))
                .hasSize(3)
                .allMatch(line -> line.contains("the query cache needs the directory"));

        for (ServiceNode node : running.values()) {
            Files.createDirectory(node.file("log"));
        }
        assertThat(set("memory_cache_enabled", "on").isApplied()).isTrue();
    }

    @Test
    void commandIsRefusedExactlyIfItWouldRunAsRoot() throws IOException {
        Result result = set("on_event_command", "notify --token 'hunter2'");

        assertThat(result.isRefused()).isEqualTo(Account.isProcessRoot());
        assertThat(details(result)).isNotEmpty().noneMatch(line -> line.contains("hunter2"));
    }

    @Test
    void clientsAreRaisedInBothProgramsAndMaxConnectionsIsNeverLowered() throws IOException {
        var _ = node(0).prepare(ServiceCommand.of(Kind.MAX_CLIENTS, 10)).maxClients();
        var _ = node(0).prepare(ServiceCommand.of(Kind.MAX_CLIENTS, 200)).maxClients();

        assertThat(node(0).serverChanges)
                .containsExactly("max_connections 100", "max_connections 410");
        assertThat(node(1).file("pgpool.conf")).content().contains("num_init_children = 201 ");
    }

    @Test
    void restartStaysPendingWhenTheCommandIsRepeated() throws IOException {
        assertThat(set("wd_log_level", "debug").services().needsRestart()).isFalse();
        assertThat(set("wd_log_format", "json").services().needsRestart()).isTrue();
        assertThat(set("wd_log_format", "json").services().needsRestart()).isTrue();

        assertThat(findings(1))
                .containsExactly("pgwatchdog on node 1 needs a restart to apply wd_log_format");
        start(1);
        assertThat(findings(1)).isEmpty();
    }

    @Test
    void hostThatWasDownCatchesUpExceptForItsManualEdit() throws IOException {
        ServiceNode absent = running.remove(2);
        absent.append("pgpool.conf", "num_init_children = 99");
        assertThat(set("num_init_children", "50").services().deferred()).containsExactly(2);
        var _ = set("log_connections", "on");
        var _ = password("app", "first");
        var _ = password("app", "second");

        start(2);

        assertThat(findings(2))
                .containsExactly(
                        "node 2 lacks the cluster's change of num_init_children: it would overwrite a manual edit");
        assertThat(node(2).file("pgpool.conf"))
                .content()
                .contains("num_init_children = 99", "log_connections = on");
        assertThat(node(2).keeper.read().access()).isEqualTo(node(0).keeper.read().access());
        assertThat(node(2).file("pool_passwd"))
                .content()
                .startsWith("pgwatchdog_check_000002:TEXTown\napp:AES")
                .isNotEqualTo(Files.readString(node(0).file("pool_passwd")));
        assertThat(node(2).events).isNotEmpty().noneMatch(line -> line.contains("second"));

        assertThat(details(set("num_init_children", "50")))
                .containsExactly("- num_init_children = 99", "+ num_init_children = 50");
        assertThat(findings(2)).isEmpty();
    }

    @Test
    void changeThatIsInvalidOnAReturningHostKeepsNoOtherBack() throws IOException {
        running.remove(2).append("pgpool.conf", "reserved_connections = 20");
        var _ = set("num_init_children", "10");
        var _ = set("log_connections", "on");

        start(2);

        assertThat(findings(2))
                .singleElement()
                .asString()
                .contains("num_init_children must be higher");
        assertThat(node(2).file("pgpool.conf")).content().contains("log_connections = on");
    }

    @Test
    void missedChangeWaitsForTheEndOfMaintenanceMode() throws IOException {
        ServiceNode absent = running.remove(2);
        var _ = set("log_connections", "on");
        absent.obstacle = "maintenance mode is on";
        running.put(2, absent);
        node(0).keepUp();

        assertThat(findings(2)).singleElement().asString().endsWith("maintenance mode is on");
        absent.obstacle = "";
        assertThat(findings(2)).isEmpty();
        assertThat(absent.file("pgpool.conf")).content().contains("log_connections = on");
    }

    @Test
    void laterManualEditStaysAndIsReported() throws IOException {
        var _ = set("log_connections", "on");
        node(1).append("pgpool.conf", "log_connections = off");

        start(1);

        assertThat(findings(1))
                .singleElement()
                .asString()
                .contains("no longer has the cluster's change of log_connections");
        assertThat(node(1).file("pgpool.conf")).content().endsWith("log_connections = off\n");
    }

    @Test
    void earlierReleasePreventsChangesAlsoWhileItIsDown() throws IOException {
        node(2).isEarlierRelease = true;
        start(0);
        start(1);
        assertThatIOException()
                .isThrownBy(() -> set("log_connections", "on"))
                .withMessageContaining("node 2 runs an earlier release");

        running.remove(2);
        assertThatIOException()
                .isThrownBy(() -> set("log_connections", "on"))
                .withMessageContaining("node 2 is down, and has never been seen");
        assertNothingChanged();
    }

    @Test
    void storedChangeAppliesToNoDatabase() throws IOException {
        var _ = set("log_connections", "on");

        assertThat(node(1).file("store"))
                .content()
                .containsPattern(
                        "\"systemId\":\"services\",\"replaced\":\\[],\"change\":\\{\"kind\":\"SET\",\"name\":\"pgwatchdog_parameter.log_connections\",\"value\":\"log_connections\",\"hba\":\"(=|.u003d)on\",\"ident\":\"\"}");
    }

    @Test
    void accessFilesAreCopiedAndOtherUsersAreRemoved() throws IOException {
        String own =
                "hostssl all pgwatchdog_check_000001 all password" + PoolHba.CHECK_COMMENT + "\n";
        Files.writeString(node(1).file("pool_hba.conf"), own + ServiceNode.RULES);
        node(1).append("pool_passwd", "former:TEXTx");
        node(0).append("pool_passwd", "app:TEXTsecret");
        node(0).append("pool_hba.conf", "host all all 192.0.2.0/24 ldap ldapbindpasswd=hunter2");

        assertThat(details(applyAccess()))
                .contains("- the pool_passwd entry of \"former\"")
                .noneMatch(line -> line.matches(".*(hunter2|secret).*"));

        assertThat(node(1).file("pool_passwd"))
                .hasContent("pgwatchdog_check_000001:TEXTown\napp:TEXTsecret");
        assertThat(node(1).file("pool_hba.conf"))
                .hasContent(own + Files.readString(node(0).file("pool_hba.conf")));
        assertThat(findings(1)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host all app all md5              | would refuse the role checker
                    host all all all secret           | unknown authentication method
                    host all @users all md5           | refers to a file
                    '# nothing'                       | has no rules
                    """)
    void harmfulRulesAreRefused(String rules, String reason) throws IOException {
        Files.writeString(node(0).file("pool_hba.conf"), rules + "\n");

        assertThat(details(applyAccess())).anyMatch(line -> line.contains(reason));
        assertThat(node(1).file("pool_hba.conf")).hasContent(ServiceNode.RULES);
        assertNothingChanged();
    }

    @Test
    void joiningHostGetsTheManualEditsThatFollowedAStoredChange() throws IOException {
        ServiceNode joining = running.remove(2);
        var _ = password("app", "stored");
        var _ = set("log_connections", "on");
        var _ =
                node(0).prepare(ServiceCommand.ofParameter(Kind.RESET, "log_connections", ""))
                        .reset();
        var _ = set("client_idle_limit", "600");
        Files.writeString(node(0).file("pool_passwd"), "app:TEXTedited\n");
        node(0).append("pgpool.conf", "log_connections = off");
        Files.writeString(joining.file("inherit"), Inheritance.text(Optional.empty()));

        start(2);
        assertThat(findings(2))
                .isNotEmpty()
                .allMatch(cause -> cause.endsWith("the primary's host"));
        node(2).keeper.inherit(node(2).offerOf(0));

        assertThat(findings(2))
                .singleElement()
                .asString()
                .contains("no longer has the cluster's change of the pool_passwd entry");
        assertThat(node(2).file("pool_passwd")).content().endsWith("\napp:TEXTedited\n");
        assertThat(node(2).file("pgpool.conf"))
                .content()
                .contains("log_connections = off", "client_idle_limit = 600");
    }

    @Test
    void lostStateCostsNoManualEdit() throws IOException {
        var _ = set("num_init_children", "50");
        node(1).append("pgpool.conf", "num_init_children = 99");
        Files.delete(node(1).file("services"));
        Files.delete(node(1).file("store"));

        start(1);

        assertThat(findings(1))
                .singleElement()
                .asString()
                .endsWith("it would overwrite a manual edit");
    }

    @Test
    void allowDoesNotDiscardARuleOfAnotherHost() throws IOException {
        var command =
                new ServiceCommand(
                        Kind.ALLOW,
                        "app",
                        "",
                        0,
                        new ClientRule("app", "all", "192.0.2.7", true, true, false),
                        new Password("pw", false),
                        false);
        node(1).append("pool_hba.conf", "host all other all md5");
        assertThatIOException()
                .isThrownBy(() -> node(0).prepare(command).allow())
                .withMessageContaining("the hosts differ in pool_hba.conf");
        assertNothingChanged();

        Files.writeString(node(1).file("pool_hba.conf"), ServiceNode.RULES);
        var _ = node(0).prepare(command).allow();

        assertThat(node(0).serverChanges)
                .containsExactly("host all app 192.0.2.7/32 scram-sha-256", "app pw");
        assertThat(node(2).file("pool_hba.conf"))
                .content()
                .contains("hostssl all app 192.0.2.7/32 password");
    }

    @Test
    void joiningHostTakesOverWhatWasNeverStored() throws IOException {
        node(0).append("pool_passwd", "app:TEXTsecret\nboth:TEXTtheirs\ndamaged:AESxx");
        node(0).append("pool_hba.conf", "host all app all md5");
        node(2).append("pool_passwd", "both:TEXTown");
        assertThat(node(2).keeper.awaitsInheritance()).isFalse();
        Files.writeString(
                node(2).file("inherit"), Inheritance.text(Optional.of(ServiceNode.RULES)));

        node(2).keeper.inherit(node(2).offerOf(0));

        assertThat(node(2).file("pool_passwd"))
                .content()
                .endsWith("both:TEXTtheirs\napp:TEXTsecret\n");
        assertThat(node(2).file("pool_hba.conf"))
                .hasSameTextualContentAs(node(0).file("pool_hba.conf"));
        assertThat(start(2).keeper.awaitsInheritance()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"name\":\"include\",\"forPool\":false,\"value\":\"/tmp/x\"}",
                "{\"name\":\"pool_passwd\",\"forPool\":true,\"value\":\"/etc/passwd\"}",
                "{\"name\":\"on_event_command\",\"forPool\":true,\"value\":\"id\"}",
                "{\"name\":\"syslog_ident\",\"forPool\":true,\"value\":\"a\\nfailover_command = id\"}"
            })
    void rootWritesOnlyWhatConfigSetAccepts(String assignment) throws IOException {
        FileEdits edits =
                OrderJson.codec(FileEdits.class)
                        .parser()
                        .parse(
                                "{\"parameters\":[{\"name\":\"log_connections\",\"forPool\":true,\"value\":\"on\"},"
                                        + assignment
                                        + "]}");

        assertThatIOException().isThrownBy(() -> node(0).write(edits));
        assertNothingChanged();
    }
}
