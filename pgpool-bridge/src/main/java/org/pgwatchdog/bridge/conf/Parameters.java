package org.pgwatchdog.bridge.conf;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The table of all parameters that pgwatchdog reads.
final class Parameters {
    private static final Map<String, Parameter> BY_NAME = new TreeMap<>();

    static {
        for (Parameter parameter : NativeParameters.ALL) {
            put(parameter);
        }
        for (Parameter parameter : OwnParameters.ALL) {
            put(parameter);
        }
        LegacyParameters.NODES.forEach(Parameters::put);
        LegacyParameters.POOL.forEach(Parameters::put);
    }

    static Collection<Parameter> all() {
        return BY_NAME.values();
    }

    static Collection<String> names() {
        return BY_NAME.keySet();
    }

    /// The parameter called `name`, without an index.
    static Parameter get(String name) {
        return Optional.ofNullable(BY_NAME.get(name))
                .orElseThrow(() -> new IllegalArgumentException("no parameter " + name));
    }

    /// The parameter of a key that is known to have one.
    static Parameter of(String key) {
        return find(key).orElseThrow(() -> new IllegalArgumentException("no parameter " + key));
    }

    /// The parameter that a written key stands for.
    ///
    /// @param key in lower case, with its index if it has one, aliases resolved
    static Optional<Parameter> find(String key) {
        if (key.equals(LegacyParameters.OWN_WD_PORT.name())) {
            return Optional.of(LegacyParameters.OWN_WD_PORT);
        }
        Optional<Parameter> exact =
                Optional.ofNullable(BY_NAME.get(key))
                        .filter(parameter -> parameter.index() != Parameter.Index.REQUIRED);
        return exact.or(() ->
                Optional.ofNullable(BY_NAME.get(stem(key)))
                        .filter(parameter -> parameter.index() != Parameter.Index.NONE)
                        .filter(_ -> stem(key).length() < key.length()));
    }

    /// The canonical name of a key with several spellings.
    static String canonicalName(String key) {
        return NativeParameters.ALIASES.getOrDefault(key, key);
    }

    /// `key` without the digits at its end.
    static String stem(String key) {
        int end = key.length();
        while (end > 0 && key.charAt(end - 1) >= '0' && key.charAt(end - 1) <= '9') {
            end--;
        }
        return key.substring(0, end);
    }

    /// `key` with its index as a plain number: natives read `wd_port01` as `wd_port1`.
    static String withPlainIndex(String key) {
        String stem = stem(key);
        String index = key.substring(stem.length());
        boolean isPlain =
                index.length() < 2 || !index.startsWith("0") || !BY_NAME.containsKey(stem);
        return isPlain ? key : stem + index.replaceFirst("^0+(?=.)", "");
    }

    private static void put(Parameter parameter) {
        if (BY_NAME.put(parameter.name(), parameter) != null) {
            throw new IllegalStateException("two parameters " + parameter.name());
        }
    }

    private Parameters() {}
}
