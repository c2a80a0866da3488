package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.ConfSource;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.daemon.parameters.NodeParameters;
import org.pgwatchdog.daemon.servicefiles.PoolFileErrors;
import org.pgwatchdog.daemon.servicefiles.SettableParameters;

/// The cluster-wide parameters that `setup --join` takes from the cluster. They replace the values in this host's files, and those
/// that `setup` would choose for a new cluster.
///
/// @param values including those that the cluster leaves at their defaults
/// @param written the names of all parameters that are set on another host
/// @param shared the further parameters that the primary's host sets, and that `config set` could have set
record InheritedParameters(
        Map<String, String> values, Set<String> written, Map<String, String> shared) {
    static final InheritedParameters NONE = new InheritedParameters(Map.of(), Set.of(), Map.of());

    /// Reads the primary's file. The user postgres can write it, so only valid values of cluster-wide parameters are accepted.
    ///
    /// @param isRemote whether this host is at another site than the primary, and therefore has other addresses
    /// @throws SetupRefusal also if an option contradicts the cluster
    static InheritedParameters parse(String text, SetupRequest request, boolean isRemote)
            throws SetupRefusal, IOException {
        NodeParameters cluster;
        try {
            cluster = NodeParameters.CODEC.parser().parse(text);
        } catch (IllegalArgumentException _) {
            throw new SetupRefusal(
                    NodeParameters.FILE
                            + " in the primary's data directory is damaged. Restart pgwatchdog on that host to have it written again");
        }
        cluster = isRemote ? cluster.forOtherSite() : cluster;
        Map<String, String> values = new TreeMap<>();
        cluster.values()
                .forEach((name, value) ->
                        WatchdogSettings.clusterWideValue(name, value)
                                .filter(valid -> valid.matches("[^\\p{Cc}\\\\]*"))
                                .ifPresent(valid -> values.put(name, valid)));
        reconcile(values, "--vip", "delegate_ip", request.vip());
        reconcile(values, "--primary-ip", "primary_ip", request.primaryIp());
        for (MethodOption option : MethodOption.values()) {
            reconcile(values, option.flag(), option.parameter(), request.method().get(option));
        }
        reconcile(
                values,
                "--asynchronous",
                SynchronousSetting.NAME,
                Optional.of("off").filter(_ -> request.replication().asynchronous()));
        // A shared directory can have another mount point on this host.
        request.witnessStore().ifPresent(_ -> values.remove(WitnessSettings.KEY));
        Map<String, String> shared =
                new TreeMap<>(
                        request.replication().copiesConfiguration()
                                ? Objects.requireNonNullElse(cluster.shared(), Map.of())
                                : Map.of());
        shared.entrySet()
                .removeIf(one ->
                        values.containsKey(one.getKey())
                                || one.getValue() == null
                                || SettableParameters.isCommand(one.getKey())
                                || SettableParameters.objectionTo(one.getKey(), one.getValue())
                                        .isPresent()
                                || (request.replication().balancesLoad()
                                        && one.getKey().equals("load_balance_mode")));
        return new InheritedParameters(values, cluster.written(), shared);
    }

    /// An option may repeat the cluster's value, or add one that the cluster does not have yet.
    private static void reconcile(
            Map<String, String> values, String option, String name, Optional<String> asked)
            throws SetupRefusal {
        if (asked.isEmpty()) {
            return;
        }
        String value = values.remove(name);
        if (value != null && !value.isEmpty() && !value.equalsIgnoreCase(asked.get())) {
            throw new SetupRefusal(
                    "%s contradicts the cluster, which has %s = '%s'. Leave the option out"
                            .formatted(option, name, value));
        }
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /// The [#shared] values that belong into pgpool.conf.
    Map<String, String> forPool() {
        Map<String, String> found = new TreeMap<>(shared);
        found.keySet().removeIf(name -> !isForPool(name));
        return found;
    }

    private boolean isForPool(String name) {
        return SettableParameters.isForPool(
                name,
                "managed".equals(values.get("bridge_mode"))
                        ? BridgeSettings.Mode.MANAGED
                        : BridgeSettings.Mode.RELAY);
    }

    /// Writes the values that the cluster sets, and corrects the cluster-wide ones that this host sets differently.
    ///
    /// @throws SetupRefusal if this host cannot use them
    void addTo(OwnFile own, Configuration conf) throws SetupRefusal, IOException {
        requireCacheDirectory(conf);
        shared.forEach((name, value) -> {
            if (!isForPool(name)) {
                own.add(name, value, "as in the cluster");
            }
        });
        values.forEach((name, value) -> {
            Optional<String> present = conf.writtenValue(name);
            if (present.isPresent()
                    ? !WatchdogSettings.clusterWideValue(name, present.get())
                            .equals(Optional.of(value))
                    : written.contains(name)) {
                own.require(name, value, "as in the cluster");
            }
        });
    }

    /// Pgpool-II would start without it, and return outdated rows as soon as this host has the virtual IP.
    private void requireCacheDirectory(Configuration conf) throws SetupRefusal, IOException {
        if (!shared.containsKey("memory_cache_enabled")) {
            return;
        }
        List<ConfEntry> entries = new ArrayList<>(conf.pool().entries());
        entries.removeIf(entry -> shared.containsKey(entry.key()));
        var source = new ConfSource(conf.poolFile(), 0);
        shared.forEach((name, value) -> entries.add(new ConfEntry(name, value, source)));
        Optional<String> error =
                Delegates.as(
                        Delegates.ofThisHost().users().stream().findFirst(),
                        () -> PoolFileErrors.ofCacheDirectory(conf.pool().withEntries(entries)));
        if (error.isPresent()) {
            throw new SetupRefusal("the cluster has memory_cache_enabled on, and " + error.get());
        }
    }

    /// Names the parameters that other hosts set, and that this host still lacks.
    ///
    /// @param planned the names that this host will set
    Optional<String> note(Set<String> planned) {
        String missing =
                written.stream()
                        .filter(name -> !planned.contains(name) && name.matches("\\w+"))
                        .collect(Collectors.joining(", "));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "other hosts also set these parameters, which setup does not copy: "
                                + missing
                                + ". Add those that this host needs");
    }
}
