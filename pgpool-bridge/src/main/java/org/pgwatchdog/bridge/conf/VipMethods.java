package org.pgwatchdog.bridge.conf;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;

/// Parses `vip_method`. Pure.
final class VipMethods {
    /// The methods in the order written; empty if one is unknown or repeated, or if there is none.
    static Optional<List<VipMethod>> parse(String text) {
        List<VipMethod> methods = new ArrayList<>();
        for (String word : ValueText.list(text, ',')) {
            Optional<VipMethod> method = named(word);
            if (method.isEmpty() || methods.contains(method.get())) {
                return Optional.empty();
            }
            methods.add(method.get());
        }
        return methods.isEmpty() ? Optional.empty() : Optional.of(methods);
    }

    /// The methods of a configuration, whose text has been checked already.
    static List<VipMethod> of(ConfigValues configValues) {
        return parse(configValues.text("vip_method")).orElseThrow();
    }

    /// All methods, for messages.
    static String all() {
        return Stream.of(VipMethod.values())
                .map(VipMethods::quoted)
                .collect(Collectors.joining(", "));
    }

    static String quoted(VipMethod method) {
        return "'" + name(method) + "'";
    }

    private static Optional<VipMethod> named(String word) {
        return Stream.of(VipMethod.values())
                .filter(method -> name(method).equals(word.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    private static String name(VipMethod method) {
        return method.name().toLowerCase(Locale.ROOT);
    }

    private VipMethods() {}
}
