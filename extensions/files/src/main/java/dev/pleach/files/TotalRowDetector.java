package dev.pleach.files;

import dev.pleach.files.CsvRowReader.Row;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the CSV rows that may be totals or subtotals, by their label and by the sums of the rows
 * above. Only the user can decide about such a row, because "Total" is also the name of a company,
 * and a sum can be a coincidence. Not thread-safe.
 */
final class TotalRowDetector {
  private static final Pattern LABEL =
      Pattern.compile(
          "(?iuU)\\b(?:(?:grand|sub|sous)[- ]?)?(?:total(?:s|e|es|i|t)?(?: général| general| geral)?"
              + "|totaux|(?:eind)?totaal|sum|(?:del)?summa|suma|somm[ae]|soma|insgesamt"
              + "|(?:zwischen|end)?summe|gesamt(?:summe|betrag|ergebnis)?|(?:teil)?ergebnis"
              + "|i alt|yhteensä|razem|ogółem|celkem|spolu|összesen|ukupno|(?:genel |ara )?toplam"
              + "|итого?|всего|всього|разом|общо|σύνολο|jumlah|tổng(?: cộng)?|المجموع|الإجمالي|कुल"
              + "|รวม|[合小総總总集][計计]|[합소총]계)\\b:?");

  private static final int LABEL_CHARS_MAX = 60;

  /** The number of significant digits from which a matching sum is unlikely to be a coincidence. */
  private static final int CONCLUSIVE_DIGITS = 4;

  /** The relative error that the addition of many floats can have. */
  private static final double TOLERANCE = 1e-11;

  /** The sums of the columns over a range of rows, and the number of terms other than zero. */
  private record Sums(double[] values, long[] terms) {
    Sums(int width) {
      this(new double[width], new long[width]);
    }

    void add(double[] row) {
      for (int i = 0; i < row.length; i++) {
        if (isTerm(row[i])) {
          values[i] += row[i];
          terms[i]++;
        }
      }
    }

    int countMatches(double[] row, int termsMin) {
      int matches = 0;
      for (int i = 0; i < row.length; i++) {
        boolean isSum = Math.abs(values[i] - row[i]) < Math.abs(row[i]) * TOLERANCE;
        matches += isSum && terms[i] >= termsMin ? 1 : 0;
      }
      return matches;
    }
  }

  private final Sums sinceStart;
  private Sums sinceSubtotal;
  private final SortedSet<Long> totals = new TreeSet<>();

  /** The rows that begin with a label, but whose numbers are no sums. */
  private final SortedSet<Long> labelled = new TreeSet<>();

  /** The last row with numbers, if that row has signs of a total that count only at the end. */
  private Optional<Long> last = Optional.empty();

  private boolean isFirstColumnFull = true;

  TotalRowDetector(int width) {
    sinceStart = new Sums(width);
    sinceSubtotal = new Sums(width);
  }

  /** Inspects the next row, given the number in each column, or NaN for any other cell. */
  void inspect(Row row, double[] values) {
    long numbers = Arrays.stream(values).filter(TotalRowDetector::isTerm).count();
    if (numbers == 0) {
      return;
    }
    boolean areAllSums = countMatches(values, 2) == numbers;
    boolean hasEmptyLabel = isFirstColumnFull && row.cell(0).isBlank();
    if ((areAllSums && hasEmptyLabel) || (countMatches(values, 1) > 0 && containsLabel(row))) {
      totals.add(row.line());
      sinceSubtotal = new Sums(values.length);
      last = Optional.empty();
      return;
    }
    boolean isLabelled = isLabel(row.cells().stream().filter(cell -> !cell.isBlank()).findFirst());
    if (isLabelled) {
      labelled.add(row.line());
    }
    boolean isUnlikely =
        (areAllSums && Arrays.stream(values).anyMatch(TotalRowDetector::isLong))
            || (hasEmptyLabel && countMatches(values, 2) > 0);
    last = isLabelled || isUnlikely ? Optional.of(row.line()) : Optional.empty();
    isFirstColumnFull &= !row.cell(0).isBlank();
    sinceStart.add(values);
    sinceSubtotal.add(values);
  }

  /** Returns the lines that may be totals. Must be called after the last row. */
  SortedSet<Long> finish() {
    SortedSet<Long> lines = new TreeSet<>(totals);
    last.ifPresent(lines::add);
    if (!lines.isEmpty()) {
      lines.addAll(labelled);
    }
    return lines;
  }

  private int countMatches(double[] values, int termsMin) {
    return Math.max(
        sinceStart.countMatches(values, termsMin), sinceSubtotal.countMatches(values, termsMin));
  }

  private static boolean isTerm(double value) {
    return Double.isFinite(value) && value != 0;
  }

  private static boolean isLong(double value) {
    return isTerm(value)
        && BigDecimal.valueOf(value).stripTrailingZeros().precision() >= CONCLUSIVE_DIGITS;
  }

  private static boolean isLabel(Optional<String> cell) {
    return cell.filter(text -> LABEL.matcher(text).matches()).isPresent();
  }

  private static boolean containsLabel(Row row) {
    return row.cells().stream()
        .anyMatch(cell -> cell.length() <= LABEL_CHARS_MAX && LABEL.matcher(cell).find());
  }
}
