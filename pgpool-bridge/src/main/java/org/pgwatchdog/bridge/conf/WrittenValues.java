package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the written settings one by one: whether the name is known, and whether the value is valid. Keeps valid
/// values in canonical spelling. For one thread; used once.
final class WrittenValues {
    private final PgpoolConf conf;
    private final boolean legacy;
    private final ConfProblems problems;
    private final ConfProblems warnings;
    private final Map<String, ConfEntry> accepted = new TreeMap<>();
    private final Set<String> rejected = new TreeSet<>();
    private boolean looksUp = true;

    /// Checks `conf`.
    ///
    /// @param legacy whether the names and rules of Pgpool-II 3.2 to 3.4 apply
    WrittenValues(PgpoolConf conf, boolean legacy, ConfProblems problems, ConfProblems warnings) {
        this.conf = conf;
        this.legacy = legacy;
        this.problems = problems;
        this.warnings = warnings;
    }

    /// Keeps names as they are, without resolving their addresses.
    WrittenValues withoutLookups() {
        looksUp = false;
        return this;
    }

    /// The valid values, by canonical key.
    Map<String, ConfEntry> accepted() {
        return accepted;
    }

    /// The keys whose values are invalid.
    Set<String> rejected() {
        return rejected;
    }

    /// Checks all effective settings: the last one of each name.
    WrittenValues judge() {
        Map<String, ConfEntry> winners = new TreeMap<>();
        for (ConfEntry entry : conf.entries()) {
            String name = canonicalName(entry.key());
            ConfEntry winner = new ConfEntry(name, entry.value(), entry.source());
            Optional.ofNullable(winners.put(name, winner))
                    .ifPresent(before -> warnOfOverriding(before, winner));
        }
        winners.values().forEach(this::judge);
        Optional.ofNullable(winners.get("wd_authkey"))
                .filter(WrittenValues::isFile)
                .map(written -> accepted.get(written.key()))
                .ifPresent(this::splitKeyFile);
        return this;
    }

    /// The second line of a [KeyFile] takes the place of `wd_authkey_accepted`.
    private void splitKeyFile(ConfEntry entry) {
        KeyFile keys = KeyFile.parse(entry.value());
        if (keys.stage() != KeyFile.Stage.SINGLE) {
            String second = "wd_authkey_accepted";
            accepted.put(entry.key(), new ConfEntry(entry.key(), keys.key(), entry.source()));
            accepted.put(second, new ConfEntry(second, keys.other(), entry.source()));
        }
    }

    /// Typed access to the valid values, which reports to the same lists.
    ConfigValues values(int nodeId) {
        return new ConfigValues(
                new EffectiveValues(accepted, conf.directory(), nodeId),
                rejected,
                problems,
                warnings);
    }

    /// Warns of a value that another file overrides, if pgpool has no use for it: whoever wrote it believes that it has
    /// an effect.
    private void warnOfOverriding(ConfEntry before, ConfEntry winner) {
        if (!before.value().isEmpty()
                && !before.value().equals(winner.value())
                && !before.source().file().equals(winner.source().file())
                && OwnParameters.isForNobodyElse(before.key())) {
            warn(
                    before,
                    "has no effect, because " + winner.source() + " overrides it",
                    "one of the two lines");
        }
    }

    /// Resolves the name of a setting. With the modern protocol the names of 3.x have no effect, and one that looks as
    /// if it had gets a warning.
    private String canonicalName(String key) {
        return Parameters.canonicalName(
                legacy ? LegacyParameters.ALIASES.getOrDefault(key, key) : key);
    }

    private void judge(ConfEntry entry) {
        if (legacy
                && entry.value().isEmpty()
                && LegacyParameters.EMPTY_IS_DEFAULT.contains(entry.key())) {
            return;
        }
        Optional<Parameter> parameter = Parameters.find(entry.key());
        if (parameter.isEmpty()) {
            unknown(entry);
            return;
        }
        if (!hasFittingIndex(entry, parameter.get())) {
            return;
        }
        String value = entry.value();
        if (parameter.get().secret() && isFile(entry)) {
            Optional<String> secret = secret(entry);
            if (secret.isEmpty()) {
                rejected.add(entry.key());
                return;
            }
            value = secret.get();
        }
        if (LegacyParameters.isOldest(entry)) {
            refuse(entry, LegacyParameters.OLDEST_WRONG, LegacyParameters.OLDEST_VALID);
            value = "3";
        }
        if (looksUp && entry.key().equals("delegate_ip") && Validators.isName(entry.value())) {
            value = addressOf(entry);
        }
        Optional<String> canonical = parameter.get().kind().canonical(value);
        if (canonical.isPresent()) {
            warnOfNatives(entry);
            accepted.put(entry.key(), new ConfEntry(entry.key(), canonical.get(), entry.source()));
        } else {
            rejected.add(entry.key());
            refuse(entry, "is not valid", parameter.get().kind().valid());
        }
    }

    /// The address of a virtual IP that is given as a name, which `ifconfig` resolves, too; the name itself if it has
    /// no address.
    private String addressOf(ConfEntry entry) {
        try {
            List<InetAddress> found = List.of(InetAddress.getAllByName(entry.value()));
            String address =
                    found.stream()
                            .filter(Inet4Address.class::isInstance)
                            .findFirst()
                            .orElse(found.getFirst())
                            .getHostAddress();
            warn(entry, "is a host name; it currently resolves to " + address, address);
            return address;
        } catch (UnknownHostException unknown) {
            return entry.value();
        }
    }

    /// Warns of settings that work here, but not with a pgpool that reads the same file.
    private void warnOfNatives(ConfEntry entry) {
        boolean isPools = entry.source().file().equals(conf.files().getFirst());
        if (NativeParameters.WITHOUT_UNIT.contains(entry.key())
                && entry.value().matches(".*[a-z]\\s*")
                && isPools) {
            warn(
                    entry,
                    "has a unit; Pgpool-II 4.2 and later does not start if it also reads"
                            + " this file",
                    "a plain number, or " + entry.key() + "0, … with units");
        }
        if (NativeParameters.WHOLE_SECONDS.contains(entry.key())
                && isPools
                && ValueText.time(entry.value(), "s")
                        .filter(time -> time.toMillis() <= 500)
                        .isPresent()) {
            warn(
                    entry,
                    "is rounded to 0 seconds by Pgpool-II, which then does not start if"
                            + " it also reads this file",
                    "1s or more, or the same line in the last configuration file");
        }
        if (!legacy
                && entry.key().startsWith("backend_flag")
                && entry.value().contains(BackendFlag.OLD_PRIMARY)) {
            warn(
                    entry,
                    "has a flag of Pgpool-II 3.7 to 4.1; later releases do not start with it",
                    "ALWAYS_PRIMARY");
        }
        if (entry.value().matches(".*\\$_IP_(?!\\$).*")) {
            warn(
                    entry,
                    "has '$_IP_' without its last '$': it is not replaced with the address",
                    "$_IP_$");
        }
    }

    private boolean hasFittingIndex(ConfEntry entry, Parameter parameter) {
        int stem = parameter.name().length();
        if (entry.key().length() == stem) {
            return true;
        }
        String index = entry.key().substring(stem);
        boolean isLink =
                parameter.name().startsWith(NodeKey.HEARTBEAT_HOST.other())
                        || (legacy && parameter.name().equals("heartbeat_device"));
        int max = isLink ? ConfLimits.HEARTBEAT_LINKS_MAX : ConfLimits.NODES_MAX;
        if (index.matches("0|[1-9][0-9]{0,2}") && Integer.parseInt(index) < max) {
            return true;
        }
        refuse(entry, "has an index out of range", "indexes 0 to " + (max - 1));
        return false;
    }

    private Optional<String> secret(ConfEntry entry) {
        String name = SecretFile.namedBy(entry.value()).orElseThrow();
        String valid =
                "file:PATH of a readable file of at most " + ConfLimits.SECRET_BYTES_MAX + " bytes";
        try {
            Path file = conf.directory().resolve(name);
            String text = SecretFile.read(file);
            if (SecretFile.isOpenToAll(file)) {
                warn(entry, "the file " + file + " can be read by all users", "mode 0600");
            }
            if (!text.isEmpty()) {
                // This file changes while the daemon runs, so it is read at each login.
                boolean isReadLater =
                        entry.key().equals("replication_password")
                                && file.endsWith(ReplicationSettings.PASSWORD_FILE);
                return Optional.of(isReadLater ? SecretFile.PREFIX + file.toAbsolutePath() : text);
            }
            refuse(entry, "the file " + file + " is empty", valid);
        } catch (IOException unusable) {
            refuse(entry, "the file " + name + " " + unusable.getMessage(), valid);
        } catch (InvalidPathException impossible) {
            refuse(entry, "is not a valid file name", valid);
        }
        return Optional.empty();
    }

    /// Reports an unknown name. A misspelled parameter of pgwatchdog is an error. pgpool ignores the others, so they
    /// get a warning if they look like parameters of the watchdog.
    private void unknown(ConfEntry entry) {
        String key = entry.key();
        if (NativeParameters.isLeftAlone(key)) {
            return;
        }
        String modern = LegacyParameters.ALIASES.get(key);
        if (modern != null) {
            warn(
                    entry,
                    "is a parameter of Pgpool-II 3.2 to 4.1, and is ignored",
                    modern + "; 'pgwatchdog convert-config FILE' renames it");
        } else if (key.startsWith("include")) {
            warn(
                    entry,
                    "is a PostgreSQL setting; neither Pgpool-II nor pgwatchdog reads the"
                            + " files it names",
                    "include 'FILE', once for each file");
        } else if (Parameters.names().contains(key)) {
            boolean isNode = NodeKey.isToday(key);
            (isNode ? problems : warnings)
                    .add(
                            about(
                                    entry,
                                    "needs an index; Pgpool-II does not start without one",
                                    key + "0, " + key + "1, …"));
        } else {
            Optional<String> nearest = nearest(key);
            String valid = nearest.orElse("see conf/pgpool.conf.sample");
            if (OwnParameters.isMeant(key)) {
                refuse(entry, "is not a parameter", valid);
            } else if (isWatchdogs(key)
                    || nearest.filter(name -> NearestName.distance(key, name) <= 2).isPresent()) {
                warn(entry, "is not a parameter, and is ignored", valid);
            }
        }
    }

    private static boolean isWatchdogs(String key) {
        return key.matches("(wd|vip|heartbeat|delegate|trusted|hostname|other_pgpool|other_wd).*");
    }

    /// The parameter that a name was probably meant to be, in the form to be written.
    private Optional<String> nearest(String key) {
        List<String> names =
                Parameters.names().stream()
                        .filter(name -> legacy || !LegacyParameters.isNode(name))
                        .toList();
        String stem = Parameters.stem(key);
        String index = key.substring(stem.length());
        return NearestName.of(key, names)
                .or(() -> NearestName.of(stem, names))
                .map(name ->
                        switch (Parameters.get(name).index()) {
                            case REQUIRED -> name + (index.isEmpty() ? "0" : index);
                            case OPTIONAL -> name + index;
                            case NONE -> name;
                        });
    }

    /// Whether an unknown key may be a misspelled secret, whose value must not be shown either.
    private static boolean mayBeSecret(String unknownKey) {
        return unknownKey.matches(".*(key|pass|secret).*")
                || NearestName.of(Parameters.stem(unknownKey), Parameters.names())
                        .filter(name -> Parameters.get(name).secret())
                        .isPresent();
    }

    private static boolean isFile(ConfEntry entry) {
        return entry.value().startsWith(SecretFile.PREFIX);
    }

    private void warn(ConfEntry entry, String wrong, String valid) {
        warnings.add(about(entry, wrong, valid));
    }

    private void refuse(ConfEntry entry, String wrong, String valid) {
        problems.add(about(entry, wrong, valid));
    }

    private static ConfProblem about(ConfEntry entry, String wrong, String valid) {
        boolean showable =
                Parameters.find(entry.key())
                        .map(known -> !known.secret() || isFile(entry))
                        .orElse(!mayBeSecret(entry.key()));
        return new ConfProblem(
                Optional.of(entry.source()),
                entry.key(),
                Optional.of(showable ? entry.value() : "***"),
                wrong,
                valid);
    }
}
