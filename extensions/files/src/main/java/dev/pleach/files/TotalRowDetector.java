package dev.pleach.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes totals and subtotals in a CSV file by their label and by the sums of the rows above. A
 * label alone is no proof, because "Total" is also the name of a company. One small sum is no proof
 * either, so the detector decides after the last row, from all rows that resemble totals.
 */
final class TotalRowDetector {
  /** The evidence that a row is a total, in ascending order. */
  private enum Evidence {
    NONE,
    /** The row has weak signs of a total, which are reported only at the end of the file. */
    IF_LAST,
    /** The row resembles a total, but the sums do not confirm the total. */
    UNVERIFIED,
    /** The sums match, but could easily match by chance, as the sum of one row does. */
    WEAK,
    /** The sums of several rows match. */
    STRONG,
    /** The label is clear, and the sums have too many digits for a coincidence. */
    CONCLUSIVE;

    boolean isAtLeast(Evidence other) {
      return compareTo(other) >= 0;
    }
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

  /** The number of significant digits from which matching sums are unlikely to be a coincidence. */
  private static final int CONCLUSIVE_DIGITS = 4;

  /** The sums of the rows that do not resemble totals. */
  private final ColumnSums dataSums;

  private final ColumnSums allSums;
  private final List<ColumnSums.Start> starts = new ArrayList<>();
  private final Map<Long, Evidence> candidates = new TreeMap<>();
  private List<String> previous = List.of();
  private boolean isFirstColumnFull = true;
  private long lastDataLine;
  private Optional<Long> doubtfulLastLine = Optional.empty();

  /** The line of a total that includes the earlier candidates, which shows that they are data. */
  private long inclusiveTotalLine;

  TotalRowDetector(int width) {
    dataSums = new ColumnSums(width);
    allSums = new ColumnSums(width);
    starts.add(dataSums.mark());
  }

  /** Inspects the next row. The list of amounts has one entry for each column. */
  void inspect(CsvRowReader.Row row, List<Optional<Amount>> amounts) {
    double[] values = ColumnSums.values(amounts);
    Evidence evidence = classify(row.cells(), amounts, dataSums.match(values, starts));
    if (evidence == Evidence.UNVERIFIED) {
      Evidence inclusive =
          classify(row.cells(), amounts, allSums.match(values, starts.subList(0, 1)));
      if (inclusive.isAtLeast(Evidence.STRONG)) {
        evidence = inclusive;
        inclusiveTotalLine = row.line();
      }
    }
    allSums.add(values);
    if (evidence.isAtLeast(Evidence.UNVERIFIED)) {
      candidates.put(row.line(), evidence);
      starts.add(dataSums.mark());
      if (starts.size() > RANGE_STARTS_MAX) {
        starts.remove(1);
      }
      return;
    }
    dataSums.add(values);
    previous = row.cells();
    isFirstColumnFull &= !row.cell(0).isBlank();
    // Footnotes and averages may follow the last total.
    if (amounts.stream().anyMatch(Optional::isPresent)
        && !STATISTIC.matcher(row.cell(0)).matches()) {
      lastDataLine = row.line();
    }
    if (evidence == Evidence.IF_LAST) {
      doubtfulLastLine = Optional.of(row.line());
    } else if (row.nonBlankCount() > 1 || amounts.size() == 1) {
      doubtfulLastLine = Optional.empty();
    }
  }

  /**
   * Returns the lines that resemble totals, with true for a confirmed total and false for a
   * doubtful row. Must be called after the last row.
   */
  Map<Long, Boolean> finish() {
    Evidence required = requiredEvidence();
    Map<Long, Boolean> lines = new TreeMap<>();
    // If a label is often followed by other numbers than sums, the label is a name.
    long unverified =
        count(Evidence.UNVERIFIED, 0, lastDataLine) - count(Evidence.WEAK, 0, lastDataLine);
    boolean isName = unverified >= count(Evidence.WEAK, 0, Long.MAX_VALUE);
    candidates.forEach(
        (line, evidence) ->
            lines.put(line, !isName && line >= inclusiveTotalLine && evidence.isAtLeast(required)));
    doubtfulLastLine.ifPresent(line -> lines.put(line, false));
    return lines;
  }

  /** Returns the evidence that a row needs. Totals confirm each other, and usually end a table. */
  private Evidence requiredEvidence() {
    long strong = count(Evidence.STRONG, 0, Long.MAX_VALUE);
    if (strong > 0 && count(Evidence.WEAK, lastDataLine, Long.MAX_VALUE) > 0) {
      return Evidence.WEAK;
    }
    return strong > 1 ? Evidence.STRONG : Evidence.CONCLUSIVE;
  }

  private long count(Evidence least, long fromLine, long toLine) {
    long first = Math.max(fromLine, inclusiveTotalLine);
    return candidates.entrySet().stream()
        .filter(row -> row.getKey() >= first && row.getKey() <= toLine)
        .filter(row -> row.getValue().isAtLeast(least))
        .count();
  }

  private Evidence classify(
      List<String> cells, List<Optional<Amount>> amounts, ColumnSums.Match match) {
    int numbers = 0;
    int newTexts = 0;
    boolean hasGap = false;
    Optional<String> qualifier = Optional.empty();
    for (int i = 0; i < Math.min(cells.size(), amounts.size()); i++) {
      String cell = cells.get(i);
      String above = i < previous.size() ? previous.get(i) : "";
      if (amounts.get(i).isPresent()) {
        numbers += amounts.get(i).orElseThrow().isZero() ? 0 : 1;
      } else if (CellCodec.isPlaceholder(cell)) {
        hasGap |= !CellCodec.isPlaceholder(above);
      } else if (!cell.equals(above) && newTexts++ == 0) {
        qualifier = labelQualifier(cell);
      }
    }
    if (numbers == 0) {
      return qualifier.isPresent() && (hasGap || qualifier.get().isEmpty())
          ? Evidence.IF_LAST
          : Evidence.NONE;
    }
    boolean isComplete = match.columns() == numbers;
    if (qualifier.isEmpty()) {
      boolean isUnlabelled = newTexts == 0 && isFirstColumnFull && cells.get(0).isBlank();
      if (isUnlabelled && isComplete && match.terms() > 1) {
        return match.terms() > 2 ? weigh(match, false) : Evidence.UNVERIFIED;
      }
      return (newTexts <= 1 && isComplete && match.terms() > 2)
              || (hasGap && match.terms() > 1)
              || STATISTIC.matcher(cells.get(0)).matches()
          ? Evidence.IF_LAST
          : Evidence.NONE;
    }
    boolean isClearLabel = qualifier.get().isEmpty() || previous.contains(qualifier.get());
    // Some numbers of a total may be averages. A number in the first column may be a row number.
    boolean isVerified = isClearLabel ? match.columns() * 2 >= numbers : hasGap && isComplete;
    if (isVerified && newTexts == 1 && amounts.get(0).isEmpty()) {
      return weigh(match, isClearLabel && isComplete);
    }
    return isClearLabel || hasGap || (isComplete && match.terms() > 1)
        ? Evidence.UNVERIFIED
        : Evidence.IF_LAST;
  }

  /**
   * Estimates how unlikely a match is for a data row.
   *
   * @param isClear whether the label is clear and all numbers are sums
   */
  private static Evidence weigh(ColumnSums.Match match, boolean isClear) {
    if (match.digits() >= CONCLUSIVE_DIGITS) {
      return isClear ? Evidence.CONCLUSIVE : Evidence.STRONG;
    }
    boolean isStrong =
        isClear
            ? match.terms() > 1
            : match.terms() > 2 && match.largest() >= 10 && !match.hasOutlier();
    return isStrong ? Evidence.STRONG : Evidence.WEAK;
  }

  /** Returns the rest of a label, such as "North" for "North Total", or empty for another cell. */
  private static Optional<String> labelQualifier(String cell) {
    Matcher label = LABEL.matcher(cell);
    return cell.length() <= LABEL_CHARS_MAX && label.find()
        ? Optional.of(OUTER_PUNCTUATION.matcher(label.replaceFirst("")).replaceAll(""))
        : Optional.empty();
  }
}
