package org.pgwatchdog.database.files;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The lines of `postgresql.auto.conf`, with their bytes as Latin-1 characters.
public record AutoConf(List<String> lines) {
    /// The value is in group 2 if it has quotes, and otherwise in group 3.
    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "(?s)\\s*([\\w.]++)\\s*=?\\s*(?:'((?:[^'\\\\]|''|\\\\.)*+)'|([^\\s#]*)).*");

    /// The last value of each parameter, by its name in lower case.
    public Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        for (String line : lines) {
            Matcher found = ASSIGNMENT.matcher(line);
            if (found.matches()) {
                String value =
                        found.group(2) == null
                                ? found.group(3)
                                : found.group(2).replaceAll("'(')|\\\\(.)", "$1$2");
                values.put(
                        found.group(1).toLowerCase(Locale.ROOT),
                        new String(
                                value.getBytes(StandardCharsets.ISO_8859_1),
                                StandardCharsets.UTF_8));
            }
        }
        return values;
    }

    /// The same lines with this value for a parameter, or without the parameter.
    public AutoConf with(String name, Optional<String> value) {
        Stream<String> others = lines.stream().filter(line -> !assigns(line, name));
        return new AutoConf(
                Stream.concat(others, value.map(text -> HostFiles.line(name, text)).stream())
                        .toList());
    }

    private static boolean assigns(String line, String name) {
        Matcher found = ASSIGNMENT.matcher(line);
        return found.matches() && found.group(1).equalsIgnoreCase(name);
    }
}
