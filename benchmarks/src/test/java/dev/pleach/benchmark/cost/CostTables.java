package dev.pleach.benchmark.cost;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates the Markdown tables of costs. Each table follows a comment that names the table. */
final class CostTables {
  private static final Pattern TABLE = Pattern.compile("(<!-- costs\\.txt: (.+) -->\n)(\\|.*\n)*");

  private CostTables() {}

  /**
   * Returns a page in which all generated tables show the given costs.
   *
   * @throws IllegalArgumentException unless the page and the costs have the same tables
   */
  static String update(String page, Costs costs) {
    Set<String> shown =
        TABLE.matcher(page).results().map(match -> match.group(2)).collect(Collectors.toSet());
    Set<String> counted =
        costs.values().keySet().stream().map(Counter::table).collect(Collectors.toSet());
    checkArgument(
        shown.equals(counted), "the page has the tables %s instead of %s", shown, counted);
    return TABLE
        .matcher(page)
        .replaceAll(
            match -> Matcher.quoteReplacement(match.group(1) + format(match.group(2), costs)));
  }

  static String format(String table, Costs costs) {
    List<Counter> counters =
        costs.values().keySet().stream().filter(counter -> counter.table().equals(table)).toList();
    List<String> columns = counters.stream().map(Counter::column).distinct().toList();
    StringBuilder text =
        new StringBuilder("| " + table + " | " + String.join(" | ", columns) + " |\n");
    text.append("|---".repeat(columns.size() + 1)).append("|\n");
    for (String row : counters.stream().map(Counter::row).distinct().toList()) {
      text.append("| ").append(row).append(" |");
      for (String column : columns) {
        Long value = costs.values().get(new Counter(table, row, column));
        text.append(value == null ? " |" : String.format(Locale.ROOT, " %,d |", value));
      }
      text.append('\n');
    }
    return text.toString();
  }
}
