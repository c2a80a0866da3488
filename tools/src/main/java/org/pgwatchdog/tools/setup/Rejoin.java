package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.hosts.HostList;
import org.pgwatchdog.daemon.members.LocalMember;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.daemon.servicefiles.Inheritance;
import org.pgwatchdog.daemon.servicefiles.PoolHba;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.tools.client.LocalDaemon;

/// Makes a former member a new one. It keeps the parameters of its host, but gets a new number, the cluster's parameters and access files, and a base backup.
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

    /// Its former name; empty if `--node-id` gives another one, or if the host has lost the address of that name.
    Optional<String> keptName(Optional<String> nodeId) {
        String name = settings.cluster().localAddress().host();
        boolean isRenamed =
                nodeId.filter(text ->
                                HostList.number(text).isEmpty() && !text.equalsIgnoreCase(name))
                        .isPresent();
        boolean isReachable =
                settings.peers().listenAddress().isPresent() || OwnAddress.isHere(name);
        return Optional.of(name).filter(_ -> isReachable && !isRenamed);
    }

    /// Empty unless this host is one of these members. It is none if it has left their history, as by a forced change of its own.
    Optional<Member> placeAmong(Members members) {
        Members own = MembersFile.of(settings).read();
        boolean hasLeft =
                own.conflictsWith(members) || MembersFile.removal(own, settings).isPresent();
        return members.find(settings.cluster().localId().value())
                .filter(_ -> !hasLeft && MembersFile.includes(members, settings));
    }

    /// Refuses a host for an inactive site that still has an address of the active one, unless an option gives an address.
    void requireOwnAddresses(SetupRequest request, Map<String, String> ofActiveSite)
            throws SetupRefusal {
        requireOwn("delegate_ip", "--vip", request.vip(), ofActiveSite);
        requireOwn("primary_ip", "--primary-ip", request.primaryIp(), ofActiveSite);
    }

    private void requireOwn(
            String key, String option, Optional<String> given, Map<String, String> ofActiveSite)
            throws SetupRefusal {
        if (given.isEmpty()
                && conf.text(key)
                        .filter(value -> value.equalsIgnoreCase(ofActiveSite.get(key)))
                        .isPresent()) {
            throw new SetupRefusal(
                    "this host still has the %s of the active site. Give the address of its new site with %s"
                            .formatted(key, option));
        }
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
    SetupPlan plan(
            Admission admission,
            SetupRequest request,
            Host host,
            FileChange.Access access,
            String poolUnit)
            throws SetupRefusal, IOException {
        int former = settings.cluster().localId().value();
        Path data = LocalServers.of(settings).getFirst().dataDirectory();
        Map<Path, byte[]> contents = new LinkedHashMap<>();
        contents.put(conf.presentOwn(), Files.readAllBytes(conf.presentOwn()));
        new MemberLines(admission.members(), former)
                .edits(List.of(conf.readFile(), conf.presentOwn()))
                .forEach(edit -> contents.put(edit.file(), edit.text().content()));
        var own = new OwnFile(conf, Objects.requireNonNull(contents.get(conf.presentOwn())));
        List<String> notes = new ArrayList<>();
        conf.inherited().addTo(own, conf);
        new VipLines(conf, host, notes).addTo(own, request, admission.own().host());
        contents.put(conf.presentOwn(), own.content());
        var pool =
                new ConfEdit(
                        conf.poolFile(),
                        contents.getOrDefault(
                                conf.poolFile(), Files.readAllBytes(conf.poolFile())));
        conf.inherited().forPool().forEach(pool::set);
        if (!pool.changes().isEmpty()) {
            contents.put(conf.poolFile(), pool.content());
        }
        List<FileChange> files = new ArrayList<>(admission.files(settings, access));
        contents.forEach((file, content) ->
                files.add(new FileChange(file, content, new FileChange.Access.Open(), true)));
        WatchdogSettings next =
                new ConfigValidation(conf, files, request)
                        .check(admission.own().id(), Map.of())
                        .settings();
        var report = new SetupReport();
        pool.changes()
                .forEach(change ->
                        report.add(conf.poolFile() + ": " + change.key() + " = " + change.value()));
        if (request.replication().copiesConfiguration()) {
            String rules = FileChange.read(conf.poolFile().resolveSibling(PoolHba.FILE));
            files.add(
                    FileChange.open(
                            Inheritance.fileBeside(conf.ownFile()),
                            Inheritance.text(Optional.of(rules).filter(text -> !text.isEmpty()))));
        }
        own.told().forEach(report::add);
        own.added().lines().forEach(report::add);
        notes.forEach(report::note);
        admission.lackOfAddress(next).ifPresent(report::warn);
        files.add(
                FileChange.open(
                        conf.readFile().resolveSibling(StandardFiles.NODE_ID_FILE),
                        admission.own().id() + "\n"));
        SetupPlan.Action reset =
                () ->
                        orderCopy(
                                new LocalServer(
                                        admission.own().id(),
                                        data,
                                        settings.control().stateDirectory()));
        return new SetupPlan(
                report,
                files,
                List.of(),
                "systemctl enable pgwatchdog && systemctl restart " + poolUnit + " pgwatchdog",
                Stream.concat(
                                Stream.of(reset.by(Delegates.ofThisHost().forServer(data))),
                                new FormerState(settings).removal().stream())
                        .toList(),
                Optional.empty(),
                new SetupSummary(
                        List.of("members: " + LocalMember.describe(admission.members())),
                        List.of(
                                data
                                        + " (to be REPLACED by a base backup when pgwatchdog starts; the old files are kept)"),
                        ""));
    }

    private String orderCopy(LocalServer server) throws IOException {
        if (server.runs() && !server.data().isMarkedStandby()) {
            server.terminate();
        }
        server.orderCopy();
        PrimaryFence.forget(settings.control().stateDirectory());
        return "scheduled: a base backup of the primary into " + server.data().path();
    }
}
