package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.daemon.members.LocalMember;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.tools.client.LocalDaemon;

/// Makes a former member a new one. It keeps its configuration, but gets a new number and a base backup.
///
/// @param settings those of the former member
record Rejoin(Configuration conf, WatchdogSettings settings) {
    /// Empty if this host has not been set up for a cluster.
    static Optional<Rejoin> of(Configuration conf) {
        return conf.own().isPresent()
                        && WatchdogSettings.load(
                                        List.of(conf.readFile(), conf.presentOwn()),
                                        OptionalInt.empty())
                                instanceof SettingsResult.Loaded(var settings, _)
                        && settings.replication().managed()
                        && !LocalServers.of(settings).isEmpty()
                ? Optional.of(new Rejoin(conf, settings))
                : Optional.empty();
    }

    String name() {
        return settings.cluster().localAddress().host();
    }

    /// Refuses a host that cannot join again as it is.
    void require(SetupKey key) throws SetupRefusal {
        if (key.isReplaced()) {
            throw new SetupRefusal(
                    "this host still has another key. First run: pgwatchdog setup --edit-pgpool --edit-postgresql --authkey");
        }
        if (LocalDaemon.of(settings).status().isPresent()) {
            throw new SetupRefusal(
                    "pgwatchdog is running on this host, which is not a member of that cluster. To replace its data, stop pgwatchdog, and repeat this command");
        }
    }

    /// @param access who may read the file of the members
    /// @param poolUnit the unit of Pgpool-II
    SetupPlan plan(Admission admission, FileChange.Access access, String poolUnit)
            throws IOException {
        int former = settings.cluster().localId().value();
        Path data = LocalServers.of(settings).getFirst().dataDirectory();
        List<FileChange> files = new ArrayList<>(List.of(admission.file(settings, access)));
        for (MemberLines.Edit edit :
                new MemberLines(admission.members(), former)
                        .edits(List.of(conf.readFile(), conf.presentOwn()))) {
            files.add(
                    new FileChange(
                            edit.file(),
                            edit.text().content(),
                            new FileChange.Access.Open(),
                            true));
        }
        files.add(
                FileChange.open(
                        conf.readFile().resolveSibling(StandardFiles.NODE_ID_FILE),
                        admission.own().id() + "\n"));
        SetupPlan.Action reset =
                () ->
                        forgetFormerCluster(
                                new LocalServer(
                                        admission.own().id(),
                                        data,
                                        settings.control().stateDirectory()));
        return new SetupPlan(
                new SetupReport(),
                files,
                List.of(),
                "systemctl enable pgwatchdog && systemctl restart " + poolUnit + " pgwatchdog",
                List.of(reset.by(Delegates.ofThisHost().forServer(data))),
                Optional.empty(),
                new SetupSummary(
                        List.of("members: " + LocalMember.describe(admission.members())),
                        List.of(
                                data
                                        + " (to be REPLACED by a base backup when pgwatchdog starts; the old files are kept)"),
                        ""));
    }

    /// The votes remain, because a term may never go back.
    private String forgetFormerCluster(LocalServer server) throws IOException {
        Path state = settings.control().stateDirectory();
        String prefix = "pgwatchdog-" + settings.cluster().localAddress().wdPort();
        if (server.runs() && !server.data().isMarkedStandby()) {
            server.terminate();
        }
        server.orderCopy();
        PrimaryFence.forget(state);
        new MaintenanceMarker(state).set(false);
        for (String name :
                List.of(prefix + ".record", prefix + ".configuration", "backend_status")) {
            DurableFiles.delete(state.resolve(name));
        }
        return "scheduled: a base backup of the primary into " + server.data().path();
    }
}
