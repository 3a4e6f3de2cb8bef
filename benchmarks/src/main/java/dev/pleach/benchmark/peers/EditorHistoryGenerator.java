package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;

/**
 * Generates editing histories with editor actions other than plain typing, such as pasting and
 * renaming. {@link HistoryShape} describes each history.
 */
final class EditorHistoryGenerator {
  private static final long SEED = 34;
  private static final int AUTHORS = 40;
  private static final int CONCURRENT_AUTHORS = 5;
  private static final int DEVICES = 6;

  /** Templates for lines of source code. Each # is a placeholder for a name. */
  private static final List<String> LINES =
      List.of(
          "    let # = #.#(#);\n",
          "    if (# != null && #.#()) {\n",
          "      return #(#, #);\n",
          "    }\n",
          "    for (const # of #) {\n",
          "      #.# += #[#];\n",
          "    // # # # # #\n",
          "  }\n\n  function #(#, #) {\n");

  private final Random random = new Random(SEED);
  private final WordGenerator words = new WordGenerator(random);
  private final List<Transaction> transactions = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();
  private List<Integer> heads = List.of();
  private int writer;
  private int cursor;

  private EditorHistoryGenerator() {}

  static History code(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    return generator.until(edits, generator::editSource);
  }

  static History pasted(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    generator.insert(generator.prose(25 * edits));
    return generator.until(edits, () -> generator.writeSomewhere(character -> character));
  }

  static History moved(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    generator.insert(generator.prose(2 * edits));
    return generator.until(
        edits,
        () -> {
          generator.writeSomewhere(character -> character);
          if (generator.random.nextInt(8) == 0) {
            generator.move();
          }
        });
  }

  static History replaced(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    generator.insert(generator.source(edits + edits / 2));
    return generator.until(
        edits,
        () -> {
          generator.editSource();
          if (generator.random.nextInt(120) == 0) {
            generator.replace();
          }
        });
  }

  static History scripts(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    return generator.until(
        edits,
        () -> {
          int first = generator.random.nextBoolean() ? 0x430 : 0x4e00;
          generator.writeSomewhere(
              character -> character < 'a' ? character : first + character - 'a');
        });
  }

  static History years(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    return generator.until(
        edits,
        () -> {
          generator.writer = generator.transactions.size() * DEVICES / edits;
          generator.cursor = generator.text.length();
          generator.type(generator.prose(10 + generator.random.nextInt(60)) + "\n");
        });
  }

  static History authors(int edits) {
    EditorHistoryGenerator generator = new EditorHistoryGenerator();
    generator.insert("\n".repeat(AUTHORS));
    generator.until(edits, generator::writeConcurrently);
    generator.cursor = 0;
    generator.insert("\n");
    return generator.history();
  }

  private History until(int edits, Runnable step) {
    while (transactions.size() < edits) {
      step.run();
    }
    return history();
  }

  private History history() {
    return new History(transactions, text.toString());
  }

  // ---- generated content ----

  private String prose(int length) {
    StringBuilder prose = new StringBuilder();
    while (prose.length() < length) {
      prose.append(words.nextChar());
    }
    return prose.toString();
  }

  private String source(int length) {
    StringBuilder source = new StringBuilder();
    while (source.length() < length) {
      for (char character : line().toCharArray()) {
        source.append(character == '#' ? words.nextName() : String.valueOf(character));
      }
    }
    return source.toString();
  }

  private String line() {
    return LINES.get(random.nextInt(LINES.size()));
  }

  // ---- editing actions ----

  private void writeSomewhere(IntUnaryOperator script) {
    moveCursor();
    StringBuilder characters = new StringBuilder();
    prose(1 + random.nextInt(60)).chars().map(script).forEach(characters::appendCodePoint);
    type(characters.toString());
  }

  /** Usually leaves the cursor in place, and otherwise moves it to a nearby or random position. */
  private void moveCursor() {
    int roll = random.nextInt(10);
    if (roll == 0) {
      cursor = random.nextInt(text.length() + 1);
    } else if (roll < 4) {
      cursor = Math.max(0, Math.min(text.length(), cursor + (int) (random.nextGaussian() * 200)));
    }
  }

  private void editSource() {
    moveCursor();
    cursor = text.lastIndexOf("\n", cursor - 1) + 1;
    int roll = random.nextInt(100);
    int length = Math.min(text.length() - cursor, 20 + random.nextInt(400));
    if (roll < 8 && length > 0) {
      int from = random.nextInt(text.length() - length + 1);
      insert(text.substring(from, from + length));
    } else if (roll < 18 && length > 0) {
      add(List.of(new Patch(cursor, length, "")));
    } else if (roll < 20) {
      rename(words.nextName() + "(", words.nextName() + "(");
    } else {
      typeLine();
    }
  }

  private void typeLine() {
    for (char character : line().toCharArray()) {
      String part = character == '#' ? words.nextName() : String.valueOf(character);
      if (part.length() > 4 && random.nextBoolean()) {
        type(part.substring(0, 2));
        insert(part.substring(2));
      } else {
        type(part);
      }
    }
  }

  private void rename(String name, String other) {
    List<Patch> patches = new ArrayList<>();
    for (int at = text.lastIndexOf(name);
        at >= 0;
        at = text.lastIndexOf(name, at - name.length())) {
      patches.add(new Patch(at, name.length(), other));
    }
    if (!patches.isEmpty()) {
      add(patches);
    }
  }

  private void move() {
    int length = 1 + random.nextInt(text.length() / 8);
    int from = random.nextInt(text.length() - length + 1);
    String part = text.substring(from, from + length);
    add(List.of(new Patch(from, length, "")));
    cursor = random.nextInt(text.length() + 1);
    insert(part);
  }

  private void replace() {
    StringBuilder other = new StringBuilder(text);
    for (int i = 0; i < 20; i++) {
      other.insert(random.nextInt(other.length() + 1), words.nextName());
    }
    add(List.of(new Patch(0, text.length(), other.toString())));
  }

  /**
   * Lets several authors write concurrently at the end of their own lines, and then merges their
   * edits. The last line is edited first, so that the text before each position is the same for the
   * author and for this generator.
   */
  private void writeConcurrently() {
    List<Integer> commonHeads = heads;
    List<Integer> written = new ArrayList<>();
    int[] writers = random.ints(0, AUTHORS).distinct().limit(CONCURRENT_AUTHORS).sorted().toArray();
    for (int i = writers.length - 1; i >= 0; i--) {
      writer = writers[i];
      heads = commonHeads;
      cursor = -1;
      for (int line = 0; line <= writer; line++) {
        cursor = text.indexOf("\n", cursor + 1);
      }
      type(prose(1 + random.nextInt(60)));
      written.addAll(heads);
    }
    heads = List.copyOf(written);
  }

  /** Types one character at a time, and occasionally makes and corrects a typo. */
  private void type(String characters) {
    for (char character : characters.toCharArray()) {
      if (random.nextInt(30) == 0) {
        insert(String.valueOf((char) ('a' + random.nextInt(26))));
        add(List.of(new Patch(cursor - 1, 1, "")));
      }
      insert(String.valueOf(character));
    }
  }

  private void insert(String inserted) {
    add(List.of(new Patch(cursor, 0, inserted)));
  }

  private void add(List<Patch> patches) {
    for (Patch patch : patches) {
      text.replace(patch.position(), patch.position() + patch.deleted(), patch.inserted());
      cursor = patch.position() + patch.inserted().length();
    }
    transactions.add(new Transaction(writer, heads, patches));
    heads = List.of(transactions.size() - 1);
  }
}
