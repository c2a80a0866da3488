package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.BridgeSettings.Commands;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.OldRelease;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.HookEvent;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.wiring.ServedAddresses;

/// The necessary changes in pgpool's own files: its watchdog is switched off, and it asks the cluster before a failover
/// takes effect.
final class PoolChanges {
    private static final String SEARCH = "search_primary_node_timeout";
    private static final String ON_SHUTDOWN = "failover_on_backend_shutdown";

    private static final String FALSE_PRIMARY = "detach_false_primary";
    private static final String IN_TURNS = "serialize_accept";
    private static final String LIFE = "child_life_time";
    private static final String LISTEN = "listen_addresses";

    private final Configuration conf;
    private final ConfEdit edit;
    private final List<String> notes = new ArrayList<>();

    /// @param more lines that it needs besides
    PoolChanges(
            Configuration conf, WatchdogSettings settings, String program, Map<String, String> more)
            throws IOException {
        BridgeSettings.Mode mode = settings.bridge().mode();
        this.conf = conf;
        this.edit = new ConfEdit(conf.poolFile(), Files.readAllBytes(conf.poolFile()));
        more.forEach(edit::set);
        if (settings.storesMembers()) {
            conf.original().entries().stream()
                    .map(ConfEntry::key)
                    .distinct()
                    .filter(key ->
                            MemberLines.isOfOtherHost(
                                    key,
                                    id ->
                                            settings.cluster().nodes().stream()
                                                    .anyMatch(node -> node.id().value() == id)))
                    .forEach(edit::unset);
        }
        boolean migrates = !value("use_watchdog").map(PgpoolConf::isOff).orElse(true);
        if (migrates) {
            edit.set("use_watchdog", "off");
        }
        if (mode != BridgeSettings.Mode.OFF
                && !value(FALSE_PRIMARY).map(PgpoolConf::isOff).orElse(true)) {
            // Without its watchdog, each Pgpool-II would judge alone, and detach the successor in a
            // switchover.
            edit.set(FALSE_PRIMARY, "off");
        }
        if (mode == BridgeSettings.Mode.MANAGED) {
            edit.set("health_check_period", "0");
        }
        if (mode == BridgeSettings.Mode.MANAGED
                || (mode == BridgeSettings.Mode.RELAY
                        && settings.bridge().checksStreamingBackends())) {
            ignoreErrorsOfSessions(migrates && mode == BridgeSettings.Mode.RELAY);
        }
        if (settings.replication().managed()
                && value(IN_TURNS).isEmpty()
                && value(LIFE).isEmpty()) {
            // Otherwise a pgpool up to 4.4 closes the connections that have waited for a new
            // primary.
            edit.set(IN_TURNS, "on");
            edit.set(LIFE, "0");
        }
        if (mode != BridgeSettings.Mode.OFF
                && !isShort(value(SEARCH))
                && !more.containsKey(SEARCH)) {
            // If only this pgpool loses contact to the primary, it serves no clients for this time.
            edit.set(SEARCH, "10");
        }
        for (HookEvent event : HookEvent.values()) {
            setCommand(event, settings, program);
        }
    }

    /// Pgpool-II would detach a running backend after an error in one session. That looks like an operator's request, which needs no vote.
    ///
    /// @param besideBuiltIn whether other hosts may still run the built-in watchdog, which compares `failover_on_backend_error`
    private void ignoreErrorsOfSessions(boolean besideBuiltIn) {
        String onError = conf.original().writtenName("failover_on_backend_error");
        boolean isOn = !value(onError).map(PgpoolConf::isOff).orElse(false);
        if (isOn && besideBuiltIn) {
            notes.add(
                    "when all hosts are migrated, run this command again on each. It then turns "
                            + onError
                            + " off, so that one reset connection cannot cause a failover without a vote");
        } else if (isOn) {
            edit.set(onError, "off");
        }
        // Without the line it is on in 4.3.5 and 4.5.0, among others, whatever their sample says.
        if (!value(ON_SHUTDOWN).map(PgpoolConf::isOff).orElseGet(() -> isBefore43(conf))) {
            edit.set(ON_SHUTDOWN, "off");
        }
    }

    /// Puts the hook in the place of one of pgpool's commands, or empties it where pgpool decides nothing.
    private void setCommand(HookEvent event, WatchdogSettings settings, String program) {
        BridgeSettings.Mode mode = settings.bridge().mode();
        String today = event.word() + "_command";
        String key = conf.original().writtenName(today);
        boolean isFollow = today.equals(Configuration.FOLLOW_PRIMARY);
        Optional<String> now = value(key).filter(command -> !command.isEmpty());
        // With manage_replication the standbys stay attached while they turn to a new primary.
        if (mode == BridgeSettings.Mode.MANAGED || (isFollow && settings.replication().managed())) {
            now.ifPresent(_ -> edit.set(key, ""));
            return;
        }
        // If this command is set, pgpool detaches all other standbys when there is a new primary.
        boolean isWanted =
                now.isPresent()
                        || !isFollow
                        || conf.ownValue(today).filter(command -> !command.isEmpty()).isPresent();
        String line =
                now.filter(hook -> isSafeHook(hook) && isOf(program, hook))
                        .orElse(hook(event, program));
        if (runsInBackground(event, settings.bridge()) && !line.strip().endsWith("&")) {
            line += " &";
        }
        if (mode == BridgeSettings.Mode.RELAY && isWanted && !now.equals(Optional.of(line))) {
            edit.set(key, line);
        }
    }

    /// Has pgpool listen where the clients of the virtual IP come to. Its default is localhost.
    ///
    /// @param isTranslated see [ServedAddresses#include]
    /// @return whether it did not
    boolean openTo(String vip, boolean isTranslated) {
        List<String> listening = List.of(value(LISTEN).orElse("localhost").split(","));
        boolean isClosed = !ServedAddresses.include(listening, vip, isTranslated);
        if (isClosed) {
            edit.set(LISTEN, "*");
        }
        return isClosed;
    }

    private static boolean isBefore43(Configuration conf) {
        return conf.program()
                .map(program -> program.release().isPresent())
                .orElseGet(() -> OldRelease.isOld(conf.original()));
    }

    private static boolean isShort(Optional<String> time) {
        return time.filter(text -> text.strip().matches("([1-9]|[12][0-9]|30)\\s*s?")).isPresent();
    }

    private Optional<String> value(String key) {
        return conf.original().value(key);
    }

    /// The changes of pgpool.conf, one per line, each with the old value.
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (ConfEdit.Change change : edit.changes()) {
            String was =
                    change.before()
                            .map(before -> "   # line " + change.where().line() + ", was " + before)
                            .orElse("");
            lines.add(change.key() + " = " + change.value() + was);
        }
        return lines;
    }

    /// What the operator must do later.
    List<String> notes() {
        return List.copyOf(notes);
    }

    /// The parameters that are changed.
    List<String> names() {
        return edit.changes().stream().map(ConfEdit.Change::key).toList();
    }

    FileChange file() {
        return new FileChange(conf.poolFile(), edit.content(), new FileChange.Access.Open(), true);
    }

    /// The line for `login` that is missing in pgpool's pcp.conf; empty if it is there.
    static Optional<String> pcpLine(Path pcpConf, PcpLogin login) throws IOException {
        String line = login.userLine();
        boolean isThere =
                FileChange.read(pcpConf).lines().anyMatch(one -> one.strip().equals(line));
        return isThere ? Optional.empty() : Optional.of(line);
    }

    /// `pcpConf` with this line in the place of the login of an earlier setup, if it has one: pgpool takes the first.
    static FileChange withLine(Path pcpConf, String line, Path like) throws IOException {
        String others =
                FileChange.read(pcpConf)
                        .lines()
                        .filter(one -> !one.strip().startsWith(PcpLogin.USER + ":"))
                        .map(one -> one + "\n")
                        .collect(Collectors.joining());
        return FileChange.edited(pcpConf, others + line + "\n", like);
    }

    private static boolean isSafeHook(String command) {
        return Commands.isHook(command) && !HookEvent.mayCrashPgpool(command);
    }

    /// Whether the hook calls this program, and not one of an archive in `/opt`, which goes when a package takes its place.
    private static boolean isOf(String program, String hook) {
        String called = hook.strip().replaceAll("^['\"]|['\"]?\\s.*", "");
        return !program.startsWith("/") || !called.startsWith("/") || called.equals(program);
    }

    /// While pgpool waits for its `failback_command`, it ends each session that works, and soon has no child left for a second.
    /// It need not wait if a second primary is fenced, and the operator has no such command.
    private static boolean runsInBackground(HookEvent event, BridgeSettings bridge) {
        return event == HookEvent.FAILBACK
                && bridge.primaryFencing()
                && bridge.commands().failback().isEmpty();
    }

    private static String hook(HookEvent event, String program) {
        return program
                + " notify "
                + event.word()
                + " "
                + HookEvent.PLACEHOLDERS.replace('\n', ' ');
    }
}
