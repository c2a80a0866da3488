package org.pgwatchdog.bridge.conf;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The changes by a reload.
///
/// @param applied the parameters that take effect now, by name
/// @param needRestart the parameters whose new values take effect only after a restart, by name
/// @param settings the settings after the reload: the new values of `applied`, everything else as before
public record SettingsDiff(
        List<String> applied, List<String> needRestart, WatchdogSettings settings) {
    private static final String KEY = "wd_authkey";
    private static final String ACCEPTED = "wd_authkey_accepted";

    public SettingsDiff {
        applied = List.copyOf(applied);
        needRestart = List.copyOf(needRestart);
    }

    /// The changes from `current` to `next`.
    ///
    /// If the new values that could apply do not fit the old ones that must stay, nothing applies and all of them need
    /// a restart.
    public static SettingsDiff between(WatchdogSettings current, WatchdogSettings next) {
        Map<String, ConfEntry> before = current.effective().entries();
        Map<String, ConfEntry> after = next.effective().entries();
        Map<String, ConfEntry> merged = new TreeMap<>(before);
        List<String> applied = new ArrayList<>();
        List<String> needRestart = new ArrayList<>();
        TreeSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        ConfigValues defaults = current.values();
        for (String key : keys) {
            Optional<ConfEntry> now = Optional.ofNullable(after.get(key));
            if (isSame(key, defaults, Optional.ofNullable(before.get(key)), now)) {
                continue;
            }
            if (isReloadable(key, current) || (key.equals(KEY) && isKeyExchange(before, after))) {
                applied.add(key);
                merged.remove(key);
                now.ifPresent(entry -> merged.put(key, entry));
            } else {
                needRestart.add(key);
            }
        }
        if (current.effective().nodeId() != next.effective().nodeId()) {
            needRestart.add(StandardFiles.NODE_ID_FILE);
        }
        EffectiveValues values =
                new EffectiveValues(
                        merged, current.effective().directory(), current.effective().nodeId());
        Optional<WatchdogSettings> settings = SettingsLoader.rebuild(values);
        if (settings.isPresent()) {
            return new SettingsDiff(applied, needRestart, settings.get());
        }
        needRestart.addAll(applied);
        needRestart.sort(Comparator.naturalOrder());
        return new SettingsDiff(List.of(), needRestart, current);
    }

    /// The core for protocol 3 and the primary address keep the time limits with which they have started.
    private static boolean isReloadable(String key, WatchdogSettings current) {
        boolean hasOldCore = current.peers().protocol() == WatchdogSettings.Protocol.V3;
        return switch (key) {
            case "recovery_timeout" -> !hasOldCore;
            case "vip_command_timeout" -> !hasOldCore && current.primaryAddressName().isEmpty();
            default -> Parameters.find(key).map(Parameter::reloadable).orElse(false);
        };
    }

    /// Whether the key and the one that is accepted beside it change places. Any other new key would cut this node off
    /// from those that do not know it.
    private static boolean isKeyExchange(
            Map<String, ConfEntry> before, Map<String, ConfEntry> after) {
        return text(after, KEY).equals(text(before, ACCEPTED))
                && text(after, ACCEPTED).equals(text(before, KEY));
    }

    private static String text(Map<String, ConfEntry> entries, String key) {
        ConfEntry entry = entries.get(key);
        return entry == null ? "" : entry.value();
    }

    /// Compares effective values: a value that is not written is that of the name without an index, or the default.
    private static boolean isSame(
            String key,
            ConfigValues defaults,
            Optional<ConfEntry> before,
            Optional<ConfEntry> now) {
        Optional<String> fallback =
                Parameters.find(key)
                        .filter(parameter -> parameter.name().equals(key))
                        .map(defaults::defaultOf);
        return before.map(ConfEntry::value)
                .or(() -> fallback)
                .equals(now.map(ConfEntry::value).or(() -> fallback));
    }
}
