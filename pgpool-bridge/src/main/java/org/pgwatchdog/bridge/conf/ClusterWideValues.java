package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The values of the parameters that must be the same on all nodes, spelled so that they can be compared as text and written
/// into a configuration file. They include `delegate_ip`, which only pgwatchdog applies.
final class ClusterWideValues {
    private static final List<Parameter> PARAMETERS =
            Stream.concat(
                            Stream.of(Parameters.get("delegate_ip")),
                            OwnParameters.DECLARED.stream()
                                    .filter(OwnParameter::isClusterWide)
                                    .map(OwnParameter::parameter))
                    .toList();

    private static final List<String> BYTE_UNITS = List.of("", "kB", "MB", "GB", "TB");

    private ClusterWideValues() {}

    /// Includes the defaults. A numbered parameter has one value for each backend.
    static Map<String, String> of(WatchdogSettings settings) {
        ConfigValues values = settings.values();
        Map<String, String> found = new TreeMap<>();
        for (Parameter parameter : PARAMETERS) {
            List<String> keys =
                    parameter.index() == Parameter.Index.NONE
                            ? List.of(parameter.name())
                            : values.indexes("backend_hostname").stream()
                                    .map(id -> parameter.name() + id)
                                    .toList();
            keys.forEach(key -> found.put(key, spelled(parameter, values.text(key))));
        }
        // These defaults depend on other parameters.
        found.put("primary_fencing", settings.bridge().primaryFencing() ? "on" : "off");
        found.put("vip_command_timeout", ValueText.shown(settings.vip().commandTimeout()));
        return found;
    }

    /// Empty if the parameter is not cluster-wide, or if the value is invalid.
    static Optional<String> normalize(String key, String text) {
        return Parameters.find(key)
                .filter(PARAMETERS::contains)
                .flatMap(parameter ->
                        parameter.kind().canonical(text).map(value -> spelled(parameter, value)));
    }

    private static String spelled(Parameter parameter, String canonical) {
        if (canonical.isEmpty()) {
            return canonical;
        }
        return switch (parameter.kind()) {
            case Kind.Time _ -> ValueText.shown(Duration.ofNanos(Long.parseLong(canonical)));
            case Kind.Bytes _, Kind.DiskSpace _ ->
                    canonical.endsWith("%") ? canonical : withUnit(Long.parseLong(canonical));
            case Kind.Text _ -> text(parameter.name(), canonical);
            case Kind.Flag _, Kind.FlagOr _, Kind.Whole _, Kind.Real _, Kind.Choice _ -> canonical;
        };
    }

    private static String text(String name, String text) {
        return switch (name) {
            case "vip_method" ->
                    String.join(",", ValueText.list(text.toLowerCase(Locale.ROOT), ','));
            case "vip_more_addresses", "aws_route_table_ids", "replication_permanent_slots" ->
                    String.join(",", new TreeSet<>(ValueText.list(text, ',')));
            case "aws_route53_record", "aws_primary_route53_record" ->
                    text.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
            default -> text;
        };
    }

    private static String withUnit(long bytes) {
        int unit =
                bytes <= 0
                        ? 0
                        : Math.min(Long.numberOfTrailingZeros(bytes) / 10, BYTE_UNITS.size() - 1);
        return (bytes >> (10 * unit)) + BYTE_UNITS.get(unit);
    }
}
