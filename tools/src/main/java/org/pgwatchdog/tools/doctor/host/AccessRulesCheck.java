package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.tools.access.PoolRules;
import org.pgwatchdog.tools.access.ServerAccess;
import org.pgwatchdog.tools.access.WiderAccess;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `access-rules`: pool_hba.conf admits no remote client that the pg_hba.conf of this host refuses.
record AccessRulesCheck(NodeSubject subject) {
    private static final String REMEDY =
            "restrict that rule, or add rules for your clients to pg_hba.conf and run pgwatchdog setup --update-access. If it is"
                    + " intended, end the rule's line with \"# "
                    + PoolRules.POOL_ONLY
                    + "\"; a superuser must also be named in the rule. Do the same on each host (docs/connect/clients.md)";

    List<CheckFinding> look() {
        PgpoolConf conf = PgpoolConf.read(subject.files());
        if (!conf.isOn("enable_pool_hba", false)) {
            return skipped("enable_pool_hba is off").alone();
        }
        Path file = conf.directory().resolve("pool_hba.conf");
        Collection<LocalServer> servers = ReplicationWiring.serversOf(subject.settings()).values();
        if (servers.isEmpty() || !Files.exists(file)) {
            return skipped(
                            servers.isEmpty()
                                    ? "no backend is on this host"
                                    : file + " does not exist")
                    .alone();
        }
        return compare(servers.iterator().next(), file);
    }

    private static List<CheckFinding> compare(LocalServer server, Path file) {
        try {
            HbaFile rules = HbaFile.read(Dialect.PGPOOL, file);
            if (rules.poolError().isPresent()) {
                return CheckFinding.fail(
                                rules.poolError().get()
                                        + ", so Pgpool-II ignores the whole file at a reload, and refuses all clients after a restart",
                                "correct the line, and reload Pgpool-II")
                        .alone();
            }
            return okIfNone(
                    WiderAccess.find(ServerAccess.of(server), rules.rules()).stream()
                            .map(client -> warn(client, REMEDY))
                            .toList(),
                    "pool_hba.conf admits no further clients than pg_hba.conf, except where it says so");
        } catch (IOException e) {
            return skipped("the rules were not compared: " + e.getMessage()).alone();
        }
    }
}
