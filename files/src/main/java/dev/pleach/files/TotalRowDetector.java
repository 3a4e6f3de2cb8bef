package dev.pleach.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes totals and subtotals in a CSV file by their label and by the sums of the rows above. A
 * label alone is no proof, because "Total" is also the name of a company.
 */
final class TotalRowDetector {
  /** The classification of a row. */
  enum Result {
    DATA,
    /** The row has weak signs of a total, which matter only at the end of the file. */
    POSSIBLE_IF_LAST,
    POSSIBLE,
    TOTAL
  }

  private static final Pattern LABEL =
      Pattern.compile(
          "(?iuU)\\b(?:(?:grand|sub|sous)[- ]?)?(?:total(?:s|e|es|i|t)?(?: général| general| geral)?"
              + "|totaux|(?:eind)?totaal|sum|(?:del)?summa|suma|somm[ae]|soma|insgesamt"
              + "|(?:zwischen|end)?summe|gesamt(?:summe|betrag|ergebnis)?|(?:teil)?ergebnis"
              + "|i alt|yhteensä|razem|ogółem|celkem|spolu|összesen|ukupno|(?:genel |ara )?toplam"
              + "|итого?|всего|всього|разом|общо|σύνολο|jumlah|tổng(?: cộng)?|المجموع|الإجمالي|कुल"
              + "|รวม|[合小総總总集][計计]|[합소총]계)\\b");
  private static final Pattern STATISTIC =
      Pattern.compile(
          "(?iu)(?:average|avg|mean|median|durchschnitt|mittelwert|moyenne|promedio|平均):?");
  private static final Pattern OUTER_PUNCTUATION = Pattern.compile("(?U)^\\W+|\\W+$");
  private static final int LABEL_CHARS_MAX = 60;

  /** The number of earlier subtotals after which the range of a nested subtotal may begin. */
  private static final int RANGE_STARTS_MAX = 64;

  private static final NumberStyle[] STYLES = NumberStyle.values();

  /** The running sums and the number of data rows at the place where a summed range may begin. */
  private record RangeStart(double[] sums, long rows) {}

  /** The sum of each column in each style, because the style of the file is not yet known. */
  private final double[] sums;

  private final List<RangeStart> starts = new ArrayList<>();
  private List<String> previous = List.of();
  private boolean isFirstColumnFull = true;
  private long rows;

  TotalRowDetector(int width) {
    sums = new double[width * STYLES.length];
    starts.add(new RangeStart(sums.clone(), 0));
  }

  /** Classifies the next row. The list of amounts has one entry for each column. */
  Result inspect(List<String> cells, List<Optional<Amount>> amounts) {
    double[] values = new double[sums.length];
    for (int i = 0; i < values.length; i++) {
      NumberStyle style = STYLES[i % STYLES.length];
      values[i] =
          amounts.get(i / STYLES.length).map(one -> style.toDouble(one.number())).orElse(0.0);
    }
    Result result = classify(cells, amounts, values);
    if (result == Result.TOTAL || result == Result.POSSIBLE) {
      starts.add(new RangeStart(sums.clone(), rows));
      if (starts.size() > RANGE_STARTS_MAX) {
        starts.remove(1);
      }
    } else {
      for (int i = 0; i < sums.length; i++) {
        sums[i] += values[i];
      }
      rows++;
      previous = cells;
      isFirstColumnFull &= !cells.get(0).isBlank();
    }
    return result;
  }

  private Result classify(List<String> cells, List<Optional<Amount>> amounts, double[] values) {
    int numbers = 0;
    int newTexts = 0;
    boolean hasGap = false;
    Optional<String> qualifier = Optional.empty();
    for (int i = 0; i < Math.min(cells.size(), amounts.size()); i++) {
      String cell = cells.get(i);
      String above = i < previous.size() ? previous.get(i) : "";
      if (amounts.get(i).isPresent()) {
        numbers += values[i * STYLES.length] != 0 || values[i * STYLES.length + 1] != 0 ? 1 : 0;
      } else if (CellCodec.isPlaceholder(cell)) {
        hasGap |= !CellCodec.isPlaceholder(above);
      } else if (!cell.equals(above) && newTexts++ == 0) {
        qualifier = labelQualifier(cell);
      }
    }
    if (numbers == 0) {
      return qualifier.isPresent() && (hasGap || qualifier.get().isEmpty())
          ? Result.POSSIBLE_IF_LAST
          : Result.DATA;
    }
    if (qualifier.isEmpty()) {
      boolean isUnlabelled = newTexts == 0 && isFirstColumnFull && cells.get(0).isBlank();
      if (newTexts <= 1 && countSums(values, 3) == numbers) {
        return isUnlabelled ? Result.TOTAL : Result.POSSIBLE_IF_LAST;
      }
      if (isUnlabelled && countSums(values, 2) == numbers) {
        return Result.POSSIBLE;
      }
      boolean isStatistic = STATISTIC.matcher(cells.get(0)).matches();
      return isStatistic || (hasGap && countSums(values, 2) > 0)
          ? Result.POSSIBLE_IF_LAST
          : Result.DATA;
    }
    boolean isExact = qualifier.get().isEmpty();
    boolean namesGroup = !isExact && previous.contains(qualifier.get());
    int matches = countSums(values, namesGroup || hasGap ? 1 : 2);
    // Some numbers of a total may be averages. A number in the first column may be a row number.
    boolean isVerified =
        isExact || namesGroup ? matches * 2 >= numbers : hasGap && matches == numbers;
    if (isVerified && newTexts == 1 && amounts.get(0).isEmpty()) {
      return Result.TOTAL;
    }
    return isExact || namesGroup || hasGap || matches == numbers
        ? Result.POSSIBLE
        : Result.POSSIBLE_IF_LAST;
  }

  /** Returns the rest of a label, such as "North" for "North Total", or empty for another cell. */
  private static Optional<String> labelQualifier(String cell) {
    Matcher label = LABEL.matcher(cell);
    return cell.length() <= LABEL_CHARS_MAX && label.find()
        ? Optional.of(OUTER_PUNCTUATION.matcher(label.replaceFirst("")).replaceAll(""))
        : Optional.empty();
  }

  /** Returns the largest number of columns whose values are the sums of one range of rows. */
  private int countSums(double[] values, int minRows) {
    int best = 0;
    for (RangeStart start : starts) {
      for (int style = 0; style < STYLES.length && rows - start.rows() >= minRows; style++) {
        int count = 0;
        for (int i = style; i < values.length; i += STYLES.length) {
          double roundingError = Math.min(0.025, Math.abs(values[i]) / 1000);
          count += Math.abs(sums[i] - start.sums()[i] - values[i]) < roundingError ? 1 : 0;
        }
        best = Math.max(best, count);
      }
    }
    return best;
  }
}
