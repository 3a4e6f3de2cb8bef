package dev.pleach.browser.check;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.EditException;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates seeded random documents that three authors edit and merge, so that runtimes can be
 * compared. Every runtime must produce the same blocks and documents for a seed. Otherwise two
 * devices would silently diverge.
 */
public final class RandomDocuments {
  private static final int AUTHORS = 3;

  private long random;

  private RandomDocuments(int seed) {
    random = seed * 0x9E3779B97F4A7C15L;
  }

  /**
   * Returns one line for each seed, with the heads and the document as JSON.
   *
   * @throws IllegalStateException if two authors with the same blocks have different documents
   */
  public static String generate(int firstSeed, int seeds, int edits) {
    StringBuilder all = new StringBuilder();
    for (int seed = firstSeed; seed < firstSeed + seeds; seed++) {
      all.append(seed)
          .append(' ')
          .append(new RandomDocuments(seed).write(edits, seed))
          .append('\n');
    }
    return all.toString();
  }

  private String write(int edits, int seed) {
    SimulatedAuthor[] peers = new SimulatedAuthor[AUTHORS];
    for (int i = 0; i < AUTHORS; i++) {
      peers[i] = new SimulatedAuthor(i + 1);
    }
    for (int i = 0; i < edits; i++) {
      SimulatedAuthor one = peers[nextInt(AUTHORS)];
      if (nextInt(5) == 0) {
        one.pull(peers[nextInt(AUTHORS)]);
      }
      try {
        one.edit(this::edit);
      } catch (EditException _) {
        nextInt(2); // advances the generator, so every runtime must reject the edit
      }
    }
    for (int i = 0; i < 2 * AUTHORS; i++) {
      peers[i % AUTHORS].pull(peers[(i + 1) % AUTHORS]);
      peers[i % AUTHORS].pull(peers[(i + 2) % AUTHORS]);
    }
    byte[] state = peers[0].canonicalBytes();
    for (SimulatedAuthor other : peers) {
      if (!Digest.sha256(other.canonicalBytes()).equals(Digest.sha256(state))) {
        throw new IllegalStateException("the authors of seed " + seed + " see different documents");
      }
    }
    return peers[0].heads().stream().map(Block::cid).sorted().toList() + " " + peers[0].json();
  }

  /**
   * Returns a random number below the limit. Uses xorshift, because runtimes may have different
   * generators.
   */
  private int nextInt(int limit) {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return (int) ((random >>> 33) % limit);
  }

  private Value value(int depth) {
    return switch (nextInt(depth > 2 ? 7 : 9)) {
      case 0 -> Value.of((long) nextInt(1_000) - 500);
      case 1 -> Value.of(random);
      case 2 -> Value.of(nextInt(1 << 20) / 7.0 * (nextInt(2) == 0 ? 1e-9 : 1e12));
      case 3 -> Value.of("t" + nextInt(50) + new String(Character.toChars(0x1F300 + nextInt(99))));
      case 4 -> Value.of(nextInt(2) == 0);
      case 5 -> Value.NULL;
      case 6 -> roundTripThroughJson(Value.of(random / (1.0 + nextInt(1 << 30))));
      case 7 -> Value.of(values(depth));
      default -> {
        Map<String, Value> fields = new HashMap<>();
        for (Value one : values(depth)) {
          fields.put("k" + nextInt(5), one);
        }
        yield Value.of(fields);
      }
    };
  }

  /** Converts a value to JSON and back, to exercise the formatting and parsing of numbers. */
  private static Value roundTripThroughJson(Value value) {
    return Json.parse(Json.write(value));
  }

  private List<Value> values(int depth) {
    List<Value> values = new ArrayList<>();
    for (int i = nextInt(4); i > 0; i--) {
      values.add(value(depth + 1));
    }
    return values;
  }

  private void edit(DocumentEditor editor) {
    for (int i = nextInt(3); i >= 0; i--) {
      step(editor);
    }
  }

  private void step(DocumentEditor editor) {
    Path key = Path.of("k" + nextInt(6));
    switch (nextInt(14)) {
      case 0, 1, 2 -> editor.set(key, value(0));
      case 3 -> editor.set(key.key("k" + nextInt(4)), value(1));
      case 4 -> editor.unset(key);
      case 5 -> editor.increment(Path.of("n"), Value.of(nextInt(9)));
      case 6 -> editor.increment(Path.of("n"), Value.of(nextInt(99) / 10.0));
      case 7, 8 -> editor.insertText(Path.of("text"), 0, "abc" + nextInt(100));
      case 9 -> editor.deleteText(Path.of("text"), 0, 1 + nextInt(3));
      case 10 -> editor.markText(Path.of("text"), 0, 1 + nextInt(3), "bold", Value.of(true));
      case 11 -> editor.push(Path.of("list"), List.of(value(2), value(2)));
      case 12 -> editor.removeAt(Path.of("list"), 0, 1);
      default -> editor.addToSet(Path.of("set"), value(3));
    }
  }
}
