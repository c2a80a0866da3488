package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// Makes the parameters of a host list the stored members, both in a running daemon and in its files.
///
/// @param model the number of this host in the present parameters. A new member is assumed to have the same ports and directories
public record MemberLines(Members members, int model) {
    /// The parameter that marks the lists as a copy of the stored members.
    public static final String STORED = "watchdog_stored_members";

    private static final Pattern NUMBERED =
            Pattern.compile(
                    "(hostname|wd_port|pgpool_port|heartbeat_[a-z]+|backend_[a-z_]+|health_check_[a-z_]+|connect_timeout)([0-9]{1,3})");

    /// The settings of a member with the stored members in place of the configured ones.
    public static WatchdogSettings applyTo(WatchdogSettings settings, Members members)
            throws IOException {
        return !members.isStored()
                ? settings
                : settings.withValues(
                                new MemberLines(members, settings.cluster().localId().value())
                                        ::apply)
                        .orElseThrow(() ->
                                new IOException(
                                        "the configuration of this host does not fit the members of its cluster"));
    }

    /// Whether a parameter describes a node or backend that does not meet this condition.
    public static boolean isOfOtherHost(String key, IntPredicate isMember) {
        Matcher numbered = NUMBERED.matcher(key);
        return numbered.matches() && !isMember.test(Integer.parseInt(numbered.group(2)));
    }

    /// Returns the values that these should be.
    Map<String, String> apply(Map<String, String> before) {
        Map<String, String> after = new LinkedHashMap<>(before);
        after.keySet().removeIf(key -> isOfOtherHost(key, members::has));
        if (PgpoolConf.isOff(before.getOrDefault(STORED, "off"))) {
            after.put(STORED, "on");
            int hosts =
                    (int)
                            before.keySet().stream()
                                    .filter(key -> key.matches("hostname[0-9]+"))
                                    .count();
            // setup writes this number only if it is above 1, so any other value is the operator's.
            if (Members.usualConfirmations(hosts) > 1) {
                after.remove(
                        SynchronousSetting.COUNT,
                        Integer.toString(Members.usualConfirmations(hosts)));
            }
        }
        after.remove(WitnessSettings.KEY);
        for (Member member : members.all()) {
            int id = member.id();
            if (!member.host().equalsIgnoreCase(before.get("hostname" + id))) {
                after.put("hostname" + id, member.host());
                after.put("heartbeat_hostname" + id, member.host());
                Stream.of("wd_port", "pgpool_port", "heartbeat_port")
                        .forEach(name ->
                                after.compute(name + id, (_, _) -> before.get(name + model)));
            }
            if (!member.host().equalsIgnoreCase(before.get("backend_hostname" + id))) {
                // Pgpool-II accepts a new backend's host name at a reload only before its port.
                after.put("backend_hostname" + id, member.host());
                after.put("backend_weight" + id, "1");
                after.compute(
                        "backend_data_directory" + id,
                        (_, _) -> before.get("backend_data_directory" + model));
                after.put("backend_application_name" + id, member.name());
                after.put("backend_port" + id, Integer.toString(member.port()));
            }
        }
        return after;
    }

    /// A file that needs a change.
    ///
    /// @param differences one line for each parameter, for the operator
    public record Edit(Path file, ConfEdit text, List<String> differences) {}

    /// Reads the daemon's configuration files, and returns their changes in an order in which each step leaves a valid configuration.
    public List<Edit> edits(List<Path> files) throws IOException {
        Map<String, String> before = valuesOf(files);
        Map<String, String> after = apply(before);
        List<Path> all = new ArrayList<>(files.reversed());
        if (StandardFiles.isTranslation(files.getFirst())) {
            StandardFiles.poolsOwn().ifPresent(file -> all.add(1, file));
        }
        List<Edit> edits = new ArrayList<>();
        for (Path file : all) {
            var edit =
                    new Edit(file, new ConfEdit(file, Files.readAllBytes(file)), new ArrayList<>());
            for (String key : valuesOf(List.of(file)).keySet()) {
                if (before.containsKey(key) && !after.containsKey(key)) {
                    edit.text().unset(key);
                    edit.differences().add("remove " + key);
                }
            }
            after.forEach((key, value) -> {
                boolean belongsHere =
                        files.size() == 1
                                || key.startsWith("backend_") != file.equals(files.getLast());
                if (belongsHere && !value.equals(before.get(key))) {
                    edit.text().set(key, value);
                    edit.differences().add(key + " = " + ConfEdit.written(value));
                }
            });
            if (!edit.differences().isEmpty()) {
                edits.add(edit);
            }
        }
        return edits;
    }

    private static Map<String, String> valuesOf(List<Path> files) throws IOException {
        PgpoolConf conf = PgpoolConf.read(files);
        if (!conf.problems().isEmpty()) {
            throw new IOException(conf.problems().getFirst().toString());
        }
        Map<String, String> values = new LinkedHashMap<>();
        conf.entries().forEach(entry -> values.put(entry.key(), entry.value()));
        return values;
    }
}
