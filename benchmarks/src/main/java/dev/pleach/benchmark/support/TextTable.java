package dev.pleach.benchmark.support;

import java.util.ArrayList;
import java.util.List;

/**
 * Formats rows of cells as an aligned table. The first column is left-aligned, and the others are
 * right-aligned.
 */
public final class TextTable {
  private final List<List<String>> lines = new ArrayList<>();

  /** Adds a row. All rows must have the same number of cells. */
  public void add(List<String> cells) {
    lines.add(List.copyOf(cells));
  }

  public void add(String... cells) {
    add(List.of(cells));
  }

  private List<String> padded(List<String> line) {
    List<String> cells = new ArrayList<>();
    for (int column = 0; column < line.size(); column++) {
      String cell = line.get(column);
      String padding = " ".repeat(width(column) - cell.length());
      cells.add(column == 0 ? cell + padding : padding + cell);
    }
    return cells;
  }

  private int width(int column) {
    return lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(0);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (List<String> line : lines) {
      text.append(String.join("  ", padded(line)).stripTrailing()).append(System.lineSeparator());
    }
    return text.toString();
  }

  /** Returns the table in Markdown. The first row is the header. */
  @SuppressWarnings("ReferenceEquality") // Another row may equal the header.
  public String toMarkdown() {
    StringBuilder text = new StringBuilder();
    for (List<String> line : lines) {
      text.append("| ").append(String.join(" | ", padded(line))).append(" |\n");
      if (line == lines.get(0)) {
        text.append("|-").append("-".repeat(width(0))).append("-|");
        for (int column = 1; column < line.size(); column++) {
          text.append("-".repeat(width(column) + 1)).append(":|");
        }
        text.append('\n');
      }
    }
    return text.toString();
  }
}
