package dev.pleach.benchmark.databases;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Draws the results as an SVG image with one bar chart per row. Each chart has its own linear scale
 * from zero. The image has a white background for dark pages.
 */
final class ResultsPlot {
  private static final int COLUMNS = 2;
  private static final int CHART_WIDTH = 450;
  private static final int TOP = 62;
  private static final int TITLE_HEIGHT = 38;
  private static final int LINE_HEIGHT = 22;
  private static final int BAR_LEFT = 120;
  private static final int BAR_WIDTH_MAX = 170;
  private static final int BARS_HEIGHT = 18;
  private static final List<String> BAR_OPACITIES = List.of("1", "0.6", "0.3");

  private final Results results;
  private final StringBuilder svg = new StringBuilder();

  private ResultsPlot(Results results) {
    this.results = results;
  }

  /** Returns the image of a run with the given number of documents. */
  static String toSvg(Results results, int documents) {
    return new ResultsPlot(results).draw(documents);
  }

  private String draw(int documents) {
    List<Row> rows = results.rows();
    int chartHeight = TITLE_HEIGHT + LINE_HEIGHT * results.databases().size();
    int height = TOP + chartHeight * ((rows.size() + COLUMNS - 1) / COLUMNS);
    line(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\"",
        COLUMNS * CHART_WIDTH, height);
    line("  font-family=\"sans-serif\" font-size=\"13\">");
    line("<rect width=\"100%%\" height=\"100%%\" rx=\"6\" fill=\"white\"/>");
    line(
        "<text x=\"12\" y=\"26\" font-size=\"17\">%,d documents: shorter is better</text>",
        documents);
    line(
        "<text x=\"12\" y=\"46\" fill=\"#444\">%s %s</text>",
        "CPU times unless marked as elapsed; cold, second and steady round.",
        "Only Pleach and its floor sign and encrypt.");
    for (int i = 0; i < rows.size(); i++) {
      chart(rows.get(i), CHART_WIDTH * (i % COLUMNS), TOP + chartHeight * (i / COLUMNS));
    }
    line("</svg>");
    return svg.toString();
  }

  private void chart(Row row, int left, int top) {
    line(
        "<text x=\"%d\" y=\"%d\" font-weight=\"bold\">%s</text>", left + 12, top + 16, row.label());
    double largest =
        results.databases().stream()
            .flatMap(database -> results.medians(row, database).stream())
            .reduce(Double.MIN_NORMAL, Math::max);
    int y = top + 24;
    for (ComparedDatabase database : results.databases()) {
      List<Double> medians = results.medians(row, database);
      if (medians.isEmpty()) {
        continue;
      }
      line("<text x=\"%d\" y=\"%d\">%s</text>", left + 12, y + 13, database.title());
      int barHeight = BARS_HEIGHT / medians.size();
      for (int i = 0; i < medians.size(); i++) {
        line(
            "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\" opacity=\"%s\"/>",
            left + BAR_LEFT,
            y + i * barHeight,
            width(medians.get(i), largest),
            barHeight,
            database == ComparedDatabase.PLEACH ? "#0072b2" : "#555555",
            BAR_OPACITIES.get(i));
      }
      line(
          "<text x=\"%d\" y=\"%d\">%s</text>",
          left + BAR_LEFT + width(Collections.max(medians), largest) + 6,
          y + 13,
          results.cell(row, database));
      y += LINE_HEIGHT;
    }
  }

  private static int width(double value, double largest) {
    return (int) Math.max(1, Math.round(BAR_WIDTH_MAX * (value / largest)));
  }

  private void line(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
