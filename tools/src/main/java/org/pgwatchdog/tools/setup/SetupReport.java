package org.pgwatchdog.tools.setup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/// What `setup` has found, in the order in which it was found. On a terminal, the notes and warnings are printed after the details.
final class SetupReport {
    private enum Section {
        DETAIL,
        NOTE,
        /// A detail that is important enough to be printed again among the remarks.
        REPETITION,
        WARNING
    }

    private record Line(Section section, String text) {}

    private final List<Line> lines = new ArrayList<>();

    void add(String detail) {
        lines.add(new Line(Section.DETAIL, detail));
    }

    void addAll(List<String> details) {
        details.forEach(this::add);
    }

    void addAll(SetupReport other) {
        lines.addAll(other.lines);
    }

    void addAll(SetupReport other, UnaryOperator<String> rewording) {
        other.lines.forEach(line -> lines.add(new Line(line.section, rewording.apply(line.text))));
    }

    void note(String text) {
        lines.add(new Line(Section.NOTE, "note: " + text));
    }

    void repeat(String text) {
        lines.add(new Line(Section.REPETITION, text));
    }

    void warn(String text) {
        lines.add(new Line(Section.WARNING, "warning: " + text));
    }

    /// Adds an indented line that stays with the previous one.
    void explain(String text) {
        lines.add(new Line(lines.getLast().section, "  " + text));
    }

    /// All findings, each of them once.
    List<String> lines() {
        return lines.stream()
                .filter(line -> line.section != Section.REPETITION)
                .map(Line::text)
                .toList();
    }

    List<String> details() {
        return lines.stream()
                .filter(line -> line.section == Section.DETAIL)
                .map(Line::text)
                .toList();
    }

    /// The notes, followed by the warnings.
    List<String> remarks() {
        return lines.stream()
                .filter(line -> line.section != Section.DETAIL)
                .sorted(Comparator.comparing(Line::section))
                .map(Line::text)
                .toList();
    }
}
