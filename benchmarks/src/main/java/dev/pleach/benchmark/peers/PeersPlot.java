package dev.pleach.benchmark.peers;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Draws the library comparison as an SVG image, with one band per workload and each library's time
 * on a logarithmic scale. The image has its own white background for dark pages. The libraries
 * differ in shape as well as in colour.
 */
final class PeersPlot {
  private static final String BAR = "m-2.5 -15h5v30h-5z";
  private static final String CIRCLE = "m-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0 -11 0z";
  private static final String SQUARE = "m-5 -5h10v10h-10z";
  private static final String TRIANGLE = "m0 -6.5l6.5 12h-13z";
  private static final String INVERTED_TRIANGLE = "m0 6.5l6.5 -12h-13z";
  private static final String DIAMOND = "m0 -7l6 7l-6 7l-6 -7z";
  private static final String CROSS = "m-2 -6h4v4h4v4h-4v4h-4v-4h-4v-4h4z";

  /**
   * The marker of a library.
   *
   * @param yOffset the offset below the middle of a band, which keeps markers with equal times from
   *     hiding each other
   */
  private record Mark(String shape, String colour, int yOffset) {}

  private static final Map<PeerLibrary, Mark> MARKS =
      Map.of(
          PeerLibrary.PLEACH, new Mark(BAR, "#000000", 0),
          PeerLibrary.YJS, new Mark(CIRCLE, "#e69f00", -8),
          PeerLibrary.LORO, new Mark(SQUARE, "#cc79a7", 8),
          PeerLibrary.AUTOMERGE, new Mark(TRIANGLE, "#d55e00", 0),
          PeerLibrary.AUTOMERGE_JAVA, new Mark(INVERTED_TRIANGLE, "#8c2d04", 0),
          PeerLibrary.JSON_JOY, new Mark(CROSS, "#0072b2", 0),
          PeerLibrary.DIAMOND_TYPES, new Mark(DIAMOND, "#009e73", -8),
          PeerLibrary.DIAMOND_TYPES_NATIVE, new Mark(DIAMOND, "#56b4e9", 8),
          PeerLibrary.ORBITDB, new Mark(CIRCLE, "#7b3294", 0));

  private static final int WIDTH = 900;
  private static final int LEFT = 310;
  private static final int RIGHT = 730;
  private static final int OVER_LIMIT_X = 785;
  private static final int TOP = 56;
  private static final int STEP = 38;

  private final Report report;
  private final StringBuilder svg = new StringBuilder();

  /**
   * The exponent of the power of ten, in milliseconds, at which the scale ends. The scale starts at
   * 1 ms.
   */
  private final int maxExponent;

  PeersPlot(Report report) {
    this.report = report;
    this.maxExponent = Math.max(4, (int) Math.ceil(Math.log10(report.longestMillis())));
  }

  String toSvg() {
    List<Workload> workloads = report.workloads();
    int base = TOP + STEP * workloads.size();
    line("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\"", WIDTH, base + 68);
    line("  font-family=\"sans-serif\" font-size=\"13\">");
    line("<rect width=\"100%%\" height=\"100%%\" rx=\"6\" fill=\"white\"/>");
    line(
        "<text x=\"12\" y=\"30\" font-size=\"17\">CPU time through the public API: left is faster</text>");
    heading(OVER_LIMIT_X, "over the", "limit");
    heading(858, "Pleach /", "best other");
    for (int i = 0; i < workloads.size(); i += 2) {
      line("<path d=\"M0 %dh%dv%dH0z\" fill=\"#f3f4f6\"/>", TOP + STEP * i, WIDTH, STEP);
    }
    for (int power = 0; power <= maxExponent; power++) {
      int x = x(Math.pow(10, power));
      line("<path d=\"M%d %dV%d\" stroke=\"#ccc\"/>", x, TOP, base);
      int count = (int) Math.pow(10, power < 3 ? power : power - 3);
      centred(x, base + 17, count + (power < 3 ? " ms" : " s"));
    }
    for (int i = 0; i < workloads.size(); i++) {
      row(workloads.get(i), TOP + STEP * i + STEP / 2);
    }
    legend(base + 45);
    line("</svg>");
    return svg.toString();
  }

  private void heading(int x, String first, String second) {
    centred(x, TOP - 24, first);
    centred(x, TOP - 8, second);
  }

  private void row(Workload workload, int y) {
    line("<text x=\"12\" y=\"%d\" font-weight=\"bold\">%s</text>", y - 3, workload.id());
    line("<text x=\"12\" y=\"%d\" fill=\"#444\">%s</text>", y + 12, workload.title());
    int overLimitX = OVER_LIMIT_X - 16;
    for (PeerResult figure : report.figures(workload)) {
      Mark mark = mark(figure.peer());
      if (figure.isValid()) {
        draw(mark, x(figure.samples().median()), y + mark.yOffset());
      } else if (figure.isOverLimit()) {
        draw(mark, overLimitX, y);
        overLimitX += 16;
      }
    }
    report
        .ratio(workload)
        .ifPresent(
            ratio ->
                centred(
                    858, y + 5, String.format(Locale.ROOT, ratio < 10 ? "%.2f" : "%,.0f", ratio)));
  }

  private static Mark mark(PeerLibrary peer) {
    return MARKS.getOrDefault(peer, new Mark(CIRCLE, "#888888", 0));
  }

  private void draw(Mark mark, int x, int y) {
    line("<path d=\"M%d %d%s\" fill=\"%s\"/>", x, y, mark.shape(), mark.colour());
  }

  private void legend(int y) {
    int x = 20;
    for (PeerLibrary peer : report.peers()) {
      draw(mark(peer), x, y);
      line("<text x=\"%d\" y=\"%d\">%s</text>", x + 12, y + 4, peer.id());
      x += 30 + 7 * peer.id().length();
    }
  }

  private int x(double millis) {
    return (int) Math.round(LEFT + (RIGHT - LEFT) * Math.log10(Math.max(1, millis)) / maxExponent);
  }

  private void centred(int x, int y, String text) {
    line("<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>", x, y, text);
  }

  private void line(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
