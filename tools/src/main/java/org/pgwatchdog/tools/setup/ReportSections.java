package org.pgwatchdog.tools.setup;

import java.util.ArrayList;
import java.util.List;

/// Separates the notes and warnings of a report from its details, so that they can be printed last.
///
/// A line that begins with `note:` or `warning:` is moved, together with its `to do:` line or the list that it introduces. An indented
/// warning or error belongs to a list of differences, so it remains there, and the first few are repeated.
///
/// @param remarks the notes, followed by the warnings
record ReportSections(List<String> details, List<String> remarks) {
    private static final int REPEATED_MAX = 5;

    static ReportSections of(List<String> report) {
        List<String> details = new ArrayList<>();
        List<String> remarks = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> section = details;
        boolean isInList = false;
        for (String line : report) {
            if (!line.startsWith(isInList ? "  " : "    to do: ")) {
                section =
                        switch (line.split(": ", 2)[0]) {
                            case "note" -> remarks;
                            case "warning" -> warnings;
                            default -> details;
                        };
                isInList = line.endsWith(":");
            }
            section.add(line);
        }
        remarks.addAll(repeated(details));
        remarks.addAll(warnings);
        return new ReportSections(details, remarks);
    }

    private static List<String> repeated(List<String> details) {
        List<String> found = new ArrayList<>();
        for (String label : List.of("  error: ", "  warning: ")) {
            details.stream()
                    .filter(line -> line.startsWith(label))
                    .map(String::strip)
                    .forEach(found::add);
        }
        int omitted = found.size() - REPEATED_MAX;
        if (omitted > 1) {
            found.subList(REPEATED_MAX, found.size()).clear();
            found.add("warning: " + omitted + " more differences are listed above");
        }
        return found;
    }
}
