package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Generates deterministic typing histories that resemble recorded ones. Each character is one
 * transaction. People type runs of characters, mostly short and sometimes long, and delete some
 * characters again. They keep the cursor in place or move it nearby, and rarely far away. The
 * lengths and distances match automerge-paper, and the delays between two people match
 * friendsforever.
 *
 * <p>Concurrent writers edit separate paragraphs. Every correct merge therefore produces the same
 * known text, regardless of how a library orders concurrent inserts at one position.
 */
final class TypingHistoryGenerator {
  private static final long SEED = 15;
  private static final int PARAGRAPHS = 40;

  private final Random random = new Random(SEED);
  private final WordGenerator words = new WordGenerator(random);
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<StringBuilder> paragraphs = new ArrayList<>();
  private final List<Writer> writers = new ArrayList<>();

  private TypingHistoryGenerator(int writerCount, int paragraphCount) {
    for (int i = 0; i < paragraphCount; i++) {
      paragraphs.add(new StringBuilder());
    }
    for (int i = 0; i < writerCount; i++) {
      writers.add(new Writer(i));
    }
  }

  /** Returns a history in which one person types or deletes the given number of characters. */
  static History singleWriter(int edits) {
    TypingHistoryGenerator generator = new TypingHistoryGenerator(1, 1);
    generator.writers.get(0).type(edits);
    return generator.history();
  }

  /**
   * Returns a history in which two people type concurrently and receive each other's edits with a
   * short delay.
   */
  static History liveCollaboration(int edits) {
    TypingHistoryGenerator generator = new TypingHistoryGenerator(2, PARAGRAPHS);
    generator.begin();
    while (generator.transactions.size() < edits - 1) {
      Writer writer = generator.writers.get(generator.random.nextInt(2));
      writer.receive(generator.random.nextInt(4) == 0 ? 0 : 1);
      writer.type(
          Math.min(
              edits - 1 - generator.transactions.size(), 1 + (int) generator.logNormal(4, 0.8)));
    }
    return generator.syncAndFinish();
  }

  /** Returns a history in which two people type offline for weeks and sync at the end. */
  static History offlineBranches(int edits) {
    TypingHistoryGenerator generator = new TypingHistoryGenerator(2, PARAGRAPHS);
    generator.begin();
    generator.writers.forEach(writer -> writer.type(edits / 2 - 1));
    return generator.syncAndFinish();
  }

  /** Returns a history in which one person inserts each character at a random position. */
  static History scattered(int edits) {
    Random random = new Random(SEED);
    List<Transaction> all = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < edits; i++) {
      Patch patch =
          new Patch(random.nextInt(i + 1), 0, Character.toString('a' + random.nextInt(13)));
      all.add(new Transaction(0, i == 0 ? List.of() : List.of(i - 1), List.of(patch)));
      text.insert(patch.position(), patch.inserted());
    }
    return new History(all, text.toString());
  }

  /** Returns a history in which many people concurrently insert a word at the same position. */
  static History crowd(int people) {
    List<Transaction> all = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    all.add(new Transaction(0, List.of(), List.of(new Patch(0, 0, "[]"))));
    for (int i = 1; i <= people; i++) {
      String word = String.format(Locale.ROOT, "%04d ", i);
      all.add(new Transaction(i, List.of(0), List.of(new Patch(1, 0, word))));
      text.append(word);
    }
    return new History(all, "[" + text + "]");
  }

  /**
   * Returns a history that sets each field of a document once, in scattered order. Each patch
   * contains the number of the field and its value. The final text has one line per field.
   */
  static History fields(int count) {
    List<Transaction> all = new ArrayList<>();
    String[] values = new String[count];
    for (int i = 0; i < count; i++) {
      int field = (int) (i * 7_919L % count);
      values[field] = "value " + i;
      List<Integer> parents = i == 0 ? List.of() : List.of(i - 1);
      all.add(new Transaction(0, parents, List.of(new Patch(field, 0, values[field]))));
    }
    return new History(all, String.join("\n", values) + "\n");
  }

  /**
   * Returns a history that appends one list element per patch. The final text has a line for each.
   */
  static History list(int count) {
    List<Transaction> all = new ArrayList<>();
    List<String> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add("value " + i);
      List<Integer> parents = i == 0 ? List.of() : List.of(i - 1);
      all.add(new Transaction(0, parents, List.of(new Patch(i, 0, values.get(i)))));
    }
    return new History(all, String.join("\n", values));
  }

  /**
   * Returns a history for {@link Task#MARKS}, in which one person types and deletes in the middle
   * of the text. The final text has the bold words in upper case.
   */
  static History marks(int marks, int edits) {
    String rest = " word".repeat(9) + " ";
    String sentence = "bold" + rest;
    List<Patch> sentences = new ArrayList<>();
    for (int i = 0; i < marks; i++) {
      sentences.add(new Patch(i * sentence.length(), 0, sentence));
    }
    List<Transaction> all = new ArrayList<>(List.of(new Transaction(0, List.of(), sentences)));
    int offset = marks / 2 * sentence.length() + sentence.length() / 2;
    History typing = singleWriter(edits);
    for (Transaction transaction : typing.transactions()) {
      Patch patch = transaction.patches().get(0);
      Patch moved = new Patch(offset + patch.position(), patch.deleted(), patch.inserted());
      all.add(new Transaction(0, List.of(all.size() - 1), List.of(moved)));
    }
    StringBuilder text = new StringBuilder(("BOLD" + rest).repeat(marks));
    return new History(all, text.insert(offset, typing.text()).toString());
  }

  /** Lets the first writer create the paragraphs, and sends them to the second writer. */
  private void begin() {
    writers.get(0).add(List.of(new Patch(0, 0, "\n".repeat(paragraphs.size() - 1))));
    writers.get(0).send();
    writers.get(1).receive(0);
  }

  /** Lets the first writer receive all edits and make one more edit, and returns the history. */
  private History syncAndFinish() {
    writers.get(0).receive(0);
    writers.get(0).type(1);
    return history();
  }

  private History history() {
    return new History(transactions, String.join("\n", paragraphs));
  }

  /** Draws a value from a log-normal distribution. */
  private double logNormal(double median, double sigma) {
    return median * Math.exp(sigma * random.nextGaussian());
  }

  /**
   * The state that a writer has sent to the other writer.
   *
   * @param transaction the sender's last transaction at that time
   * @param lengths the lengths of all paragraphs
   * @param seen for each other writer, the last transaction that the sender had received
   */
  private record Message(int transaction, int[] lengths, int[] seen) {}

  private final class Writer {
    private final int number;
    private final int[] lengths = new int[paragraphs.size()];
    private final int[] seen;
    private final List<Message> sent = new ArrayList<>();
    private final List<Integer> heads = new ArrayList<>();
    private int last = -1;
    private int paragraph;
    private int cursor;

    Writer(int number) {
      this.number = number;
      this.seen = new int[] {-1, -1};
      this.paragraph = number;
    }

    void add(List<Patch> patches) {
      transactions.add(new Transaction(number, List.copyOf(heads), patches));
      last = transactions.size() - 1;
      heads.clear();
      heads.add(last);
    }

    void send() {
      sent.add(new Message(last, lengths.clone(), seen.clone()));
    }

    /**
     * Receives the other writer's messages, except for the given number of most recent messages.
     */
    void receive(int delayedMessages) {
      Writer other = writers.get(1 - number);
      int count = other.sent.size() - delayedMessages;
      if (count <= 0 || other.sent.get(count - 1).transaction() <= seen[other.number]) {
        return;
      }
      Message message = other.sent.get(count - 1);
      for (int i = 0; i < lengths.length; i++) {
        if (i % 2 == other.number) {
          lengths[i] = message.lengths()[i];
        }
      }
      if (message.seen()[number] == last) {
        heads.clear();
      } else {
        heads.remove((Integer) seen[other.number]);
      }
      heads.add(message.transaction());
      seen[other.number] = message.transaction();
    }

    /** Types or deletes the given number of characters. */
    void type(int edits) {
      int left = edits;
      while (left > 0) {
        moveCursor();
        if (random.nextInt(100) < 58) {
          int run = Math.min(left, (int) Math.ceil(logNormal(9, 1.35)));
          for (int i = 0; i < run; i++) {
            insert(words.nextChar());
          }
          left -= run;
        } else {
          int run = Math.min(Math.min(left, cursor), (int) Math.ceil(logNormal(2, 2.08)));
          for (int i = 0; i < run; i++) {
            delete();
          }
          left -= run;
        }
      }
      send();
    }

    private void moveCursor() {
      int roll = random.nextInt(100);
      int length = paragraphs.get(paragraph).length();
      if (roll < 30) {
        cursor += (int) (random.nextGaussian() * 50);
      } else if (roll < 42) {
        cursor += (int) (random.nextGaussian() * 500);
      } else if (roll < 47) {
        int step = writers.size();
        paragraph = number + step * random.nextInt((paragraphs.size() - number + step - 1) / step);
        length = paragraphs.get(paragraph).length();
        cursor = random.nextInt(length + 1);
      }
      cursor = Math.max(0, Math.min(length, cursor));
    }

    private void insert(char character) {
      int position = begin() + cursor;
      paragraphs.get(paragraph).insert(cursor, character);
      lengths[paragraph]++;
      cursor++;
      add(List.of(new Patch(position, 0, String.valueOf(character))));
    }

    private void delete() {
      cursor--;
      paragraphs.get(paragraph).deleteCharAt(cursor);
      lengths[paragraph]--;
      add(List.of(new Patch(begin() + cursor, 1, "")));
    }

    /** Returns the start position of the current paragraph in this writer's copy of the text. */
    private int begin() {
      int position = paragraph;
      for (int i = 0; i < paragraph; i++) {
        position += lengths[i];
      }
      return position;
    }
  }
}
