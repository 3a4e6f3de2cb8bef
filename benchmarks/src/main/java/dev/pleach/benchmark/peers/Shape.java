package dev.pleach.benchmark.peers;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Made-up histories of a text, each always the same, and each unlike the others. */
enum Shape {
  /** One person writes a paper, letter by letter. */
  PROSE(Typing::alone),
  /** A source file: completed names, copied lines, a name changed at all of its places. */
  CODE(Editing::code),
  /** A file is pasted, of 25 letters for each edit that follows. */
  PASTED(Editing::pasted),
  /** Parts of a long text are cut, and pasted elsewhere. */
  MOVED(Editing::moved),
  /** A source file is replaced as a whole again and again, by one that differs a little. */
  REPLACED(Editing::replaced),
  /** Prose in Cyrillic and Chinese letters. */
  SCRIPTS(Editing::scripts),
  /** A diary: short entries at the end, written on one device after the other. */
  YEARS(Editing::years),
  /** Forty people write in one text, five at a time. */
  AUTHORS(Editing::authors);

  /** About as many edits as a recording of some weeks has. */
  private static final int EDITS = 40_000;

  private final IntFunction<History> made;

  Shape(IntFunction<History> made) {
    this.made = made;
  }

  /** As it is written in arguments. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  static String ids() {
    return Arrays.stream(values()).map(Shape::id).collect(Collectors.joining(","));
  }

  static Optional<Shape> named(String id) {
    return Arrays.stream(values()).filter(shape -> shape.id().equals(id)).findFirst();
  }

  History history() {
    return history(EDITS);
  }

  /** Returns a history of about so many edits. */
  History history(int edits) {
    return ShortTransactions.of(made.apply(edits));
  }
}
