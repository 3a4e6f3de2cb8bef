package dev.pleach.benchmark.peers;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The kinds of generated text histories. Each history is deterministic and has a different editing
 * pattern.
 */
enum HistoryShape {
  /** One person writes a paper, character by character. */
  PROSE(TypingHistoryGenerator::singleWriter),
  /**
   * A source file with auto-completed names, copied lines, and names that are replaced everywhere.
   */
  CODE(EditorHistoryGenerator::code),
  /** A pasted file with 25 characters for each later edit. */
  PASTED(EditorHistoryGenerator::pasted),
  /** Parts of a long text are cut and pasted elsewhere. */
  MOVED(EditorHistoryGenerator::moved),
  /** A source file is repeatedly replaced with a slightly different version. */
  REPLACED(EditorHistoryGenerator::replaced),
  /** Prose in Cyrillic and Chinese characters. */
  SCRIPTS(EditorHistoryGenerator::scripts),
  /** A diary with short entries at the end, written on one device after another. */
  YEARS(EditorHistoryGenerator::years),
  /** Forty people write in one text, five at a time. */
  AUTHORS(EditorHistoryGenerator::authors);

  /** The default number of edits, which is about that of a recording of a few weeks. */
  private static final int EDITS = 40_000;

  private final IntFunction<History> generator;

  HistoryShape(IntFunction<History> generator) {
    this.generator = generator;
  }

  /** Returns the name that is used on the command line. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  static String ids() {
    return Arrays.stream(values()).map(HistoryShape::id).collect(Collectors.joining(","));
  }

  static Optional<HistoryShape> named(String id) {
    return Arrays.stream(values()).filter(shape -> shape.id().equals(id)).findFirst();
  }

  History history() {
    return history(EDITS);
  }

  /** Returns a history with about the given number of edits. */
  History history(int edits) {
    return TransactionSplitter.split(generator.apply(edits));
  }
}
