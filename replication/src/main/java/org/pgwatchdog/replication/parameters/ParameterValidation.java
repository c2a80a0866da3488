package org.pgwatchdog.replication.parameters;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.configuration.TrialConfiguration;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;

/// Decides whether a server may get a new value in `postgresql.auto.conf`. Changes nothing. Blocks, with a limit.
///
/// @param owner empty if the server accepts no login
/// @param servers the number of servers in the cluster
public record ParameterValidation(
        ConfigurationFiles files,
        Optional<Source> owner,
        int servers,
        String name,
        Optional<String> before,
        Optional<String> after) {
    /// A value that has been accepted.
    ///
    /// @param value what the next start would use, in the base unit; empty if PostgreSQL does not know the parameter
    public record Result(Optional<String> value, List<String> warnings) {}

    /// Validates the change.
    ///
    /// @param isDefined whether the running server lists the parameter
    /// @throws IOException with the reason why it is refused
    public Result run(boolean isDefined) throws IOException {
        refuseIf(HarmfulValues.objectionToParameter(name));
        try (TrialConfiguration changed = files.trial(name, after, false)) {
            Optional<String> value = changed.value(name);
            if (value.isPresent() || changed.fileError().isEmpty()) {
                requireHarmless(changed, value);
            }
            Optional<String> error = changed.startupError();
            if (error.isPresent()) {
                return asPartialRepair(changed, error.get());
            }
            return new Result(value, isDefined ? List.of() : uncheckedExtension(changed));
        }
    }

    /// If the configuration has two errors, the correction of the first one must be accepted, although the server still
    /// cannot start. The new value is then validated together with the defaults.
    private Result asPartialRepair(TrialConfiguration changed, String error) throws IOException {
        try (TrialConfiguration present = files.trial(name, before, false);
                TrialConfiguration alone = files.trial(name, after, true)) {
            if (present.startupError().isEmpty()) {
                refuseIf(Optional.of(wouldNotStart(error)));
            }
            refuseIf(alone.startupError().map(ParameterValidation::wouldNotStart));
            Optional<String> unreadable = changed.fileError();
            // A running server may ignore the reload.
            refuseIf(unreadable.filter(_ -> owner.isPresent() && after.isPresent()));
            Optional<String> value = (unreadable.isPresent() ? alone : changed).value(name);
            if (unreadable.isPresent() && after.isPresent()) {
                requireHarmless(alone, value);
            }
            return new Result(
                    value, List.of("PostgreSQL would still not start: " + withoutSecrets(error)));
        }
    }

    private static String wouldNotStart(String error) {
        return "PostgreSQL would not start: " + error;
    }

    private void requireHarmless(TrialConfiguration trial, Optional<String> value)
            throws IOException {
        if (!before.equals(after)) {
            refuseIf(
                    new HarmfulValues(other -> setting(trial, other), servers)
                            .objectionTo(name, value.orElse("")));
        }
    }

    private String setting(TrialConfiguration trial, String other) throws IOException {
        return switch (other) {
            case "data_directory" -> files.dataDirectory().toString();
            case "allow_alter_system" -> {
                try (TrialConfiguration present = files.trial(name, before, false)) {
                    yield present.value(other).orElse("");
                }
            }
            case "data_checksums" -> files.hasChecksums() ? "on" : "off";
            case HarmfulValues.PREPARED ->
                    owner.isPresent()
                            ? owner.get()
                                    .row(2, "SELECT count(*), 1 FROM pg_prepared_xacts")
                                    .getFirst()
                            : "";
            case HarmfulValues.LIBDIR ->
                    owner.isPresent()
                            ? owner.get()
                                    .row(
                                            2,
                                            "SELECT setting, 1 FROM pg_config WHERE name = 'PKGLIBDIR'")
                                    .getFirst()
                            : files.libraryDirectory().toString();
            default -> trial.value(other).orElse("");
        };
    }

    private List<String> uncheckedExtension(TrialConfiguration trial) throws IOException {
        if (after.isEmpty() || !name.contains(".")) {
            return List.of();
        }
        return HostRequirements.libraries(setting(trial, "shared_preload_libraries")).stream()
                .map(library -> library.replaceAll(".*/|\\.so$", ""))
                .filter(library -> name.startsWith(library + "."))
                .map(library ->
                        name
                                + " is misspelled, or cannot be checked until "
                                + library
                                + " is loaded; PostgreSQL ignores an invalid setting of an extension")
                .toList();
    }

    private void refuseIf(Optional<String> objection) throws IOException {
        if (objection.isPresent()) {
            throw new IOException(withoutSecrets(objection.get()));
        }
    }

    /// The messages of PostgreSQL and of its extensions can quote any value.
    private String withoutSecrets(String message) throws IOException {
        String text = Confidential.hiddenIn(message, name, after.orElse(""));
        for (Map.Entry<String, String> one : files.parameters().entrySet()) {
            text = Confidential.hiddenIn(text, one.getKey(), one.getValue());
        }
        return text;
    }
}
