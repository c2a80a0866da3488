package org.pgwatchdog.tools.setup;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The options that choose how the addresses are moved.
///
/// @param values the normalized values of the options that were given
/// @param editsAws whether to create missing routes, and to turn off the source/destination check
public record MethodRequest(Map<MethodOption, String> values, boolean editsAws) {
    static final MethodRequest NONE = new MethodRequest(Map.of(), false);

    /// Normalizes the values, and refuses invalid ones.
    public static MethodRequest parse(Map<MethodOption, String> given, boolean editsAws)
            throws SetupRefusal {
        Map<MethodOption, String> values = new EnumMap<>(MethodOption.class);
        for (Map.Entry<MethodOption, String> option : given.entrySet()) {
            values.put(option.getKey(), option.getKey().parse(option.getValue()));
        }
        return new MethodRequest(values, editsAws);
    }

    Optional<String> get(MethodOption option) {
        return Optional.ofNullable(values.get(option));
    }

    /// The names of the methods after this run; empty if nothing has set `vip_method` yet.
    List<String> methods(Configuration conf) {
        return get(MethodOption.VIP_METHOD)
                .or(() -> configured(MethodOption.VIP_METHOD, conf))
                .map(text -> List.of(text.split(",")))
                .orElse(List.of());
    }

    boolean usesAws(Configuration conf) {
        return methods(conf).stream().anyMatch(method -> method.startsWith("aws_"));
    }

    /// The options whose values differ from the configuration.
    Map<MethodOption, String> changes(Configuration conf) {
        Map<MethodOption, String> changed = new LinkedHashMap<>(values);
        changed.keySet().removeIf(option -> get(option).equals(configured(option, conf)));
        return changed;
    }

    boolean namesPrimaryAddress() {
        return values.keySet().stream().anyMatch(MethodOption::isPrimaryAddress);
    }

    private static Optional<String> configured(MethodOption option, Configuration conf) {
        return conf.text(option.parameter()).flatMap(option::normalize);
    }
}
