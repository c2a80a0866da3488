package org.pgwatchdog.daemon.status;

import java.util.Arrays;
import java.util.Locale;

/// The text formats in which metrics can be requested.
public enum MetricsFormat {
    /// Text format 0.0.4, for older scrapers, and for browsers, which can display it.
    PROMETHEUS_TEXT("text/plain; version=0.0.4; charset=utf-8"),
    /// OpenMetrics 1.0.
    OPEN_METRICS("application/openmetrics-text; version=1.0.0; charset=utf-8");

    private static final String QUALITY = "q=";

    private final String contentType;

    MetricsFormat(String contentType) {
        this.contentType = contentType;
    }

    /// The `Content-Type` of the answer.
    public String contentType() {
        return contentType;
    }

    /// The format that a client prefers; OpenMetrics if it states no preference.
    ///
    /// @param accept the `Accept` header; empty if there is none
    public static MetricsFormat preferredBy(String accept) {
        return quality(accept, "text/") > quality(accept, "application/openmetrics-text")
                ? PROMETHEUS_TEXT
                : OPEN_METRICS;
    }

    /// The highest `q` that the header gives to media types with this prefix; 0 if it names none.
    private static double quality(String accept, String mediaType) {
        return Arrays.stream(accept.toLowerCase(Locale.ROOT).split(",", -1))
                .map(range -> range.split(";", -1))
                .filter(range -> range[0].strip().startsWith(mediaType))
                .mapToDouble(range ->
                        Arrays.stream(range)
                                .map(String::strip)
                                .filter(parameter -> parameter.startsWith(QUALITY))
                                .mapToDouble(
                                        parameter -> number(parameter.substring(QUALITY.length())))
                                .findFirst()
                                .orElse(1))
                .max()
                .orElse(0);
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /// The name in a family's `TYPE` and `HELP` lines. The older format uses the name of the samples there.
    String family(String name, String type) {
        return this == OPEN_METRICS ? name : samples(name, type);
    }

    /// The name of a family's samples, in both formats.
    static String samples(String name, String type) {
        return switch (type) {
            case "counter" -> name + "_total";
            case "info" -> name + "_info";
            default -> name;
        };
    }

    String type(String type) {
        return this == PROMETHEUS_TEXT && type.equals("info") ? "gauge" : type;
    }

    String end() {
        return this == OPEN_METRICS ? "# EOF\n" : "";
    }
}
