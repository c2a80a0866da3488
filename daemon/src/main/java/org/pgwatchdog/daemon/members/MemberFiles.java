package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.access.PoolTraces;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.service.UnitRequests;
import org.pgwatchdog.replication.ClusterLogins;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.step.StepFailure;

/// Brings the files of this host, and its running Pgpool-II, into line with the stored members. Thread-safe.
///
/// The daemon edits pg_hba.conf itself. The other files belong to root, so it asks a unit to run `pgwatchdog node update-files`.
/// Where `setup` was not allowed to edit a file, the missing lines are only reported.
final class MemberFiles {
    private static final String CODE = NoticeLog.MEMBER_FILES_OUTDATED;
    private static final Duration UPDATE_MAX = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Duration POOL_MAX = Duration.ofSeconds(3);

    private final RunOptions options;
    private final Supplier<WatchdogSettings> settings;
    private final Supplier<Members> members;
    private final NoticeLog notices;

    /// The members of the last attempt, and what it has left undone.
    private volatile Attempt last = new Attempt(List.of(), "", new TimeLimit(Duration.ZERO));

    private record Attempt(List<Integer> ids, String problem, TimeLimit retry) {}

    private interface Step {
        void run() throws IOException;
    }

    MemberFiles(
            RunOptions options,
            Supplier<WatchdogSettings> settings,
            Supplier<Members> members,
            NoticeLog notices) {
        this.options = options;
        this.settings = settings;
        this.members = members;
        this.notices = notices;
    }

    /// Starts an update if one is due. Returns at once.
    void check() {
        if (isDue()) {
            boolean _ =
                    Task.tryRun(
                            "member-files",
                            1,
                            () -> {
                                while (isDue()) {
                                    update();
                                }
                            });
        }
    }

    private boolean isDue() {
        Attempt before = last;
        Members now = members.get();
        return MembersFile.includes(now, settings.get())
                && (!before.ids().equals(now.ids(_ -> true))
                        || (!before.problem().isEmpty() && before.retry().spent()));
    }

    private void update() {
        Members now = members.get();
        List<String> problems = new ArrayList<>();
        for (Step step : List.<Step>of(() -> updateRules(now), () -> updateLists(now))) {
            try {
                step.run();
            } catch (IOException e) {
                problems.add(StepFailure.reason(e));
            }
        }
        String problem = String.join("; ", problems);
        if (problem.isEmpty()) {
            notices.resolve(CODE, "the files of this host list the current members");
        } else if (!problem.equals(last.problem())) {
            notices.raise(CODE, "this host is not configured for the current members: " + problem);
        }
        last = new Attempt(now.ids(_ -> true), problem, new TimeLimit(RETRY));
    }

    private void updateRules(Members now) throws IOException {
        WatchdogSettings current = settings.get();
        Map<String, Set<InetAddress>> addresses = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<String> unknown = new ArrayList<>();
        for (Member member : now.all()) {
            boolean isLocal = member.id() == current.cluster().localId().value();
            Set<InetAddress> found = isLocal ? Set.of() : BackendHosts.addressesOf(member.host());
            addresses.put(member.host(), found);
            if (!isLocal && found.isEmpty()) {
                unknown.add(member.host());
            }
        }
        for (LocalServer server : ReplicationWiring.serversOf(current).values()) {
            updateRules(server, new MemberRules(current.replication().user(), addresses));
        }
        if (!unknown.isEmpty()) {
            throw new IOException("could not resolve " + String.join(", ", unknown));
        }
    }

    private void updateRules(LocalServer server, MemberRules rules) throws IOException {
        Path file = Path.of(server.configuredValue("hba_file"));
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (!MemberRules.areManagedIn(text)) {
            var logins =
                    new ClusterLogins(
                            ReplicationWiring.planOf(settings.get(), options.keyFile()), List.of());
            if (server.runs() && logins.refusedBy(text, server).isPresent()) {
                throw new IOException(
                        file
                                + " needs rules such as: "
                                + rules.wanted(text).stream()
                                        .map(rule -> rule.replaceFirst(" +#.*", ""))
                                        .collect(Collectors.joining(", ")));
            }
            return;
        }
        String wanted = rules.applyTo(text);
        if (!wanted.equals(text)) {
            ConfigurationFiles.replace(file, wanted);
            new ConfigurationFiles(server).reload();
        }
    }

    private void updateLists(Members now) throws IOException {
        var lines = new MemberLines(now, settings.get().cluster().localId().value());
        if (!lines.edits(options.files()).isEmpty()) {
            var _ = UnitRequests.sendEdit("pgpool members", UPDATE_MAX);
            String missing =
                    lines.edits(options.files()).stream()
                            .map(edit -> edit.file() + ": " + String.join(", ", edit.differences()))
                            .collect(Collectors.joining("; "));
            if (!missing.isEmpty() && now.ids(_ -> true).equals(members.get().ids(_ -> true))) {
                throw new IOException(
                        "run pgwatchdog node update-files as root, or change " + missing);
            }
        }
        reloadPool(now.all().getLast().id());
    }

    /// A reload ends no session. A Pgpool-II that is not running reads its file when it starts.
    private void reloadPool(int highest) {
        WatchdogSettings current = settings.get();
        var traces = PoolTraces.of(current.local());
        PcpClient client = LifecheckWiring.pcpOf(current.bridge(), options.pcpPassfile(), POOL_MAX);
        if (!(client.nodeCount() instanceof PcpOutcome.Done<Integer>(Integer count)
                && count > highest)) {
            traces.reload();
        }
    }
}
