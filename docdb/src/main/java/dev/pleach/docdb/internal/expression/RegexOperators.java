package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.ANY;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.text.TextPattern;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements one call of a regular expression operator, and caches its pattern. Thread-safe. */
final class RegexOperators {
  private static final List<String> MATCH_FIELDS = List.of("match", "idx", "captures");

  private record Compiled(String pattern, String options, TextPattern.Searcher searcher) {}

  private volatile @Nullable Compiled cached;

  private RegexOperators() {}

  static void register(OperatorTable table) {
    define(table, "$regexMatch", 1, matches -> Value.of(!matches.isEmpty()));
    define(table, "$regexFind", 1, matches -> matches.isEmpty() ? Value.NULL : matches.get(0));
    define(table, "$regexFindAll", ANY, Value::of);
  }

  private static void define(
      OperatorTable table, String name, int limit, Function<List<Value>, Value> result) {
    table.define(
        name,
        (parser, call) -> {
          RegexOperators operator = new RegexOperators();
          return OperatorTable.compileNamed(
              parser, call, "input regex options?", in -> result.apply(operator.find(in, limit)));
        });
  }

  private List<Value> find(Arguments in, int limit) {
    String text = in.get("input").isNull() ? "" : in.get("input").text();
    if (in.get("regex").isNull()) {
      return List.of();
    }
    Compiled compiled = compile(in);
    if (in.get("input").isNull()) {
      return List.of();
    }
    in.evaluation().spend((long) text.length() * (1 + compiled.pattern().length() / 4));
    MatchCollector collector = new MatchCollector(text, in.evaluation());
    compiled.searcher().search(text, match -> collector.add(match) < limit);
    return collector.matches;
  }

  private Compiled compile(Arguments in) {
    Value literal = Fields.get(in.get("regex").value(), "$regularExpression");
    String pattern =
        (Missing.is(literal) ? in.get("regex") : in.wrap(Fields.get(literal, "pattern"))).text();
    String options = in.wrap(Fields.get(literal, "options")).coercedText();
    if (!in.get("options").isNull()) {
      if (!options.isEmpty()) {
        throw in.get("options").invalid("no value if the pattern has options");
      }
      options = in.get("options").text();
    }
    Compiled compiled = cached;
    if (compiled == null
        || !compiled.pattern().equals(pattern)
        || !compiled.options().equals(options)) {
      in.evaluation().spend(TextPattern.STATES_MAX);
      compiled =
          new Compiled(pattern, options, TextPattern.searcher(in.operator(), pattern, options));
      cached = compiled;
    }
    return compiled;
  }

  private static final class MatchCollector {
    private final String text;
    private final Evaluation evaluation;
    private final List<Value> matches = new ArrayList<>();
    private int position;
    private long codePoints;
    private long size;

    MatchCollector(String text, Evaluation evaluation) {
      this.text = text;
      this.evaluation = evaluation;
    }

    /** Adds the next match, and returns the number of matches. */
    int add(TextPattern.Match match) {
      codePoints += text.codePointCount(position, match.start());
      position = match.start();
      Value value =
          Fields.of(
              MATCH_FIELDS,
              Value.of(match.text()),
              Value.of(codePoints),
              Value.of(match.captures()));
      size = evaluation.measure(value, size);
      evaluation.memory().allocate(HeapSize.atMost(value, Long.MAX_VALUE));
      matches.add(value);
      return matches.size();
    }
  }
}
