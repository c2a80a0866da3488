package org.pgwatchdog.tools.cli;

import java.util.ArrayList;
import java.util.List;

/// A table whose columns are as wide as their widest cell.
final class TextTable {
    private static final String GAP = "  ";

    private final List<List<Cell>> rows = new ArrayList<>();

    private record Cell(String text, Tone tone) {}

    TextTable(List<String> heads) {
        row();
        heads.forEach(this::cell);
    }

    /// Begins a row, which must get a cell for each head.
    TextTable row() {
        rows.add(new ArrayList<>());
        return this;
    }

    TextTable cell(String text) {
        return cell(text, Tone.PLAIN);
    }

    TextTable cell(String text, Tone tone) {
        rows.getLast().add(new Cell(Terminal.harmless(text), tone));
        return this;
    }

    /// @param shrinks the column whose texts are shortened with an ellipsis if a row would be longer than `width`
    void appendTo(StringBuilder text, int width, int shrinks, boolean colours) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<Cell> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).text().length());
            }
        }
        int whole = GAP.length() * (widths.length - 1);
        for (int one : widths) {
            whole += one;
        }
        widths[shrinks] = Math.max(10, widths[shrinks] - Math.max(0, whole - width));
        for (List<Cell> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                Cell cell = row.get(column);
                String shown = shortened(cell.text(), widths[column]);
                line.append(cell.tone().paint(shown, colours));
                line.append(" ".repeat(widths[column] - shown.length())).append(GAP);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
    }

    private static String shortened(String text, int width) {
        return text.length() <= width ? text : text.substring(0, width - 1) + "…";
    }
}
