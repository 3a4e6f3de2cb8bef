package dev.pleach.benchmark.scenario;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Draws the results of {@link OfflineFigures} as an SVG image with two panels of two lines each.
 */
final class OfflinePlot {
  private static final int WIDTH = 330;
  private static final int HEIGHT = 220;
  private static final int MARGIN = 50;
  private static final String DIRECT_COLOUR = "#c0392b";
  private static final String STORAGE_COLOUR = "#2471a3";

  private final List<Row> rows;
  private final StringBuilder svg = new StringBuilder();

  OfflinePlot(List<Row> rows) {
    this.rows = List.copyOf(rows);
  }

  /**
   * The results for one percentage of online time: the bytes as a multiple of the baseline, and the
   * hours until a change reaches the other peer.
   */
  record Row(
      int percentOnline,
      double bytesDirect,
      double bytesWithStorage,
      double hoursDirect,
      double hoursWithStorage) {}

  String toSvg() {
    add(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
            + " font-size=\"12\"><rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>",
        2 * (WIDTH + MARGIN) + MARGIN, HEIGHT + 2 * MARGIN + 20);
    panel(MARGIN, "bytes sent, times what is needed", Row::bytesDirect, Row::bytesWithStorage);
    panel(
        WIDTH + 2 * MARGIN,
        "hours until the other has it, median",
        Row::hoursDirect,
        Row::hoursWithStorage);
    int below = HEIGHT + 2 * MARGIN + 5;
    add("<text x=\"%d\" y=\"%d\" fill=\"%s\">peers alone</text>", MARGIN, below, DIRECT_COLOUR);
    add(
        "<text x=\"%d\" y=\"%d\" fill=\"%s\">with a storage between them</text>",
        MARGIN + 100, below, STORAGE_COLOUR);
    return svg.append("</svg>\n").toString();
  }

  private void panel(
      int left, String title, ToDoubleFunction<Row> direct, ToDoubleFunction<Row> withStorage) {
    double max =
        rows.stream()
            .mapToDouble(row -> Math.max(direct.applyAsDouble(row), withStorage.applyAsDouble(row)))
            .max()
            .orElse(1);
    add("<text x=\"%d\" y=\"%d\">%s</text>", left, MARGIN - 15, title);
    for (int i = 0; i <= 4; i++) {
      double y = MARGIN + HEIGHT - HEIGHT * i / 4.0;
      add(
          "<line x1=\"%d\" y1=\"%.1f\" x2=\"%d\" y2=\"%.1f\" stroke=\"#ddd\"/>",
          left, y, left + WIDTH, y);
      add(
          "<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%.1f</text>",
          left - 5, y + 4, max * i / 4);
    }
    for (int i = 0; i < rows.size(); i++) {
      add(
          "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%d %% online</text>",
          x(left, i), MARGIN + HEIGHT + 18, rows.get(i).percentOnline());
    }
    line(left, max, direct, DIRECT_COLOUR);
    line(left, max, withStorage, STORAGE_COLOUR);
  }

  private double x(int left, int row) {
    return left + WIDTH * (row + 0.5) / rows.size();
  }

  private void line(int left, double max, ToDoubleFunction<Row> value, String colour) {
    StringBuilder points = new StringBuilder();
    for (int i = 0; i < rows.size(); i++) {
      double y = MARGIN + HEIGHT * (1 - value.applyAsDouble(rows.get(i)) / max);
      points.append(String.format(Locale.ROOT, "%.1f,%.1f ", x(left, i), y));
    }
    add(
        "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>",
        points.toString().strip(), colour);
  }

  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
