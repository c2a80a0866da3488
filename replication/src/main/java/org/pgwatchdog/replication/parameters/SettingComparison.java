package org.pgwatchdog.replication.parameters;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.parameters.ServerProfile.Origin;
import org.pgwatchdog.replication.parameters.ServerProfile.Setting;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.HostFinding;

/// Compares the parameters that the standby on this host has, or will have after its first base backup, with the primary's.
///
/// The first base backup brings the primary's `postgresql.auto.conf`, and the host keeps its other configuration files.
///
/// @param planned the values that `setup` is about to write on this host, by parameter
public record SettingComparison(
        ServerProfile primary, ServerProfile local, Map<String, String> planned, HostWording host) {
    /// The parameter in which an operator lists the settings that may differ.
    public static final String INTENDED = "pgwatchdog.intended_differences";

    /// Parameters that describe a host, that only a standby needs, or that pgwatchdog manages.
    private static final Pattern OF_HOST =
            Pattern.compile(
                    "listen_addresses|port|cluster_name|syslog_ident|unix_socket_.*|.*_(file|dir|directory)"
                            + "|primary_.*|recovery_(target.*|min_apply_delay|end_command)"
                            + "|restore_command|archive_cleanup_command"
                            + "|synchronous_standby_names|synchronized_standby_slots");

    private static final Pattern ALL_ADDRESSES =
            Pattern.compile("(.*,)? *(\\*|0\\.0\\.0\\.0|::) *(,.*)?");

    /// Whether this parameter describes a host or is managed by pgwatchdog, so that it is neither compared nor distributed.
    public static boolean belongsToHost(String name) {
        return OF_HOST.matcher(name).matches();
    }

    /// Whether the server of this host is yet to be replaced by its first base backup.
    boolean awaitsCopy() {
        return !primary.systemId().equals(local.systemId());
    }

    /// Whether the base backup will bring the primary's value of this parameter.
    boolean isCopied(String name) {
        Setting setting = primary.settings().get(name);
        return awaitsCopy() && setting != null && setting.origin() == Origin.ALTER_SYSTEM;
    }

    /// The value that the standby has, or will have.
    String standbyValue(String name) {
        return isCopied(name) ? primary.value(name) : planned.getOrDefault(name, local.value(name));
    }

    public List<HostFinding> differences() {
        List<HostFinding> found = new ArrayList<>();
        primary.settings()
                .forEach((name, theirs) ->
                        (isCopied(name)
                                        ? ofCopied(name, theirs)
                                        : compare(name, theirs).map(one -> one.about(name)))
                                .ifPresent(found::add));
        return found;
    }

    /// A copied value is the same on both hosts, but it may be valid only on the primary's host.
    private Optional<HostFinding> ofCopied(String name, Setting theirs) {
        String value = theirs.value();
        String copied =
                "the base backup copies %s = '%s', which was set with ALTER SYSTEM on the primary"
                        .formatted(name, value);
        String move =
                "on the primary, move the parameter to postgresql.conf, run ALTER SYSTEM RESET "
                        + name
                        + ", and reload PostgreSQL";
        if (name.equals("listen_addresses") && !ALL_ADDRESSES.matcher(value).matches()) {
            return Optional.of(
                    FindingKind.STANDBY_WOULD_FAIL.onHost(
                            copied + ", so the standby would not listen on its own address", move));
        }
        boolean isNeededFile =
                name.matches("ssl_.*_file") && !value.isEmpty() && standbyValue("ssl").equals("on");
        Path file = Path.of(local.value("data_directory")).resolve(isNeededFile ? value : "");
        if (isNeededFile && !Files.isReadable(file)) {
            return Optional.of(
                    FindingKind.STANDBY_WOULD_FAIL.onHost(
                            copied + ", but PostgreSQL cannot read that file on " + host.inCause(),
                            "install " + file + " on " + host.inRemedy()));
        }
        return Optional.empty();
    }

    private Optional<HostFinding> compare(String name, Setting theirs) {
        if (belongsToHost(name)) {
            return Optional.empty();
        }
        Setting ours = local.settings().get(name);
        if (ours == null) {
            // The library that defines it is not loaded here, which is a difference of its own.
            return Optional.empty();
        }
        boolean isLimit = Details.LIMITS.contains(name);
        String value = planned.getOrDefault(name, ours.value());
        String text = planned.getOrDefault(name, ours.text());
        if (isLimit && Long.parseLong(value) < Long.parseLong(theirs.value())) {
            return Optional.of(
                    FindingKind.STANDBY_WOULD_FAIL.onHost(
                            "%s is %s on %s and %s on the primary, but a standby needs at least the primary's value"
                                    .formatted(name, text, host.inCause(), theirs.text()),
                            assign(name, theirs)));
        }
        if (awaitsCopy() && ours.origin() == Origin.ALTER_SYSTEM) {
            return Optional.of(
                    (isLimit && theirs.origin() != Origin.DEFAULT
                                    ? FindingKind.STANDBY_WOULD_FAIL
                                    : FindingKind.SETTINGS_DIFFER)
                            .onHost(
                                    name
                                            + " was set with ALTER SYSTEM on "
                                            + host.inCause()
                                            + ", but the base backup replaces postgresql.auto.conf",
                                    "move the parameter to %s, run ALTER SYSTEM RESET %s, and reload PostgreSQL"
                                            .formatted(local.value("config_file"), name)));
        }
        // A default can depend on the host or on another parameter. A pending change is reported
        // by the server's own node.
        boolean isDefault = theirs.origin() == Origin.DEFAULT && ours.origin() == Origin.DEFAULT;
        if (isDefault
                || theirs.isPending()
                || ours.isPending()
                || value.equals(theirs.value())
                || text.equals(theirs.text())) {
            return Optional.empty();
        }
        if (Confidential.isSecret(name, value) || Confidential.isSecret(name, theirs.value())) {
            return Optional.of(ofConfidential(name, theirs, ours));
        }
        return Optional.of(
                FindingKind.SETTINGS_DIFFER.onHost(
                        "%s is '%s' on %s and '%s' on the primary"
                                .formatted(name, text, host.inCause(), theirs.text()),
                        assign(name, theirs)));
    }

    private HostFinding ofConfidential(String name, Setting theirs, Setting ours) {
        if (theirs.value().isEmpty() == ours.value().isEmpty()) {
            return FindingKind.SETTINGS_DIFFER.onHost(
                    name + " has another value on " + host.inCause() + " than on the primary",
                    "use the same value on both hosts, or add the name to " + INTENDED);
        }
        return FindingKind.SETTINGS_DIFFER.onHost(
                name
                        + (ours.value().isEmpty()
                                ? " is set on the primary, but not on " + host.inCause()
                                : " is set on " + host.inCause() + ", but not on the primary"),
                "set it on both hosts or on neither, and " + activation(theirs));
    }

    private String assign(String name, Setting theirs) {
        Setting ours = local.settings().get(name);
        boolean overridesFile =
                !awaitsCopy() && ours != null && ours.origin() == Origin.ALTER_SYSTEM;
        return "on %s, set %s = '%s' %s, and %s"
                .formatted(
                        host.inRemedy(),
                        name,
                        theirs.text().replace("'", "''"),
                        overridesFile ? "with ALTER SYSTEM" : "in " + local.value("config_file"),
                        activation(theirs));
    }

    private static String activation(Setting setting) {
        return setting.needsRestart() ? "restart PostgreSQL" : "reload PostgreSQL";
    }
}
