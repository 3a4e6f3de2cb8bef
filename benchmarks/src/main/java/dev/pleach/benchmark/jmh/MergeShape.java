package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Path;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Random;

/**
 * The kind of content in the documents that are merged. The constant names are JMH parameter
 * values.
 */
public enum MergeShape {
  /** A map of 200 keys. Each op writes one key. */
  map {
    @Override
    void createDocument(BlockGenerator writer, AuthorId author) {
      writer.commit(author, editor -> editor.set(Path.of("key 0"), Value.of("begun")));
    }

    @Override
    void commit(BlockGenerator writer, AuthorId author, Random random, int ops) {
      writer.commit(
          author,
          editor -> {
            for (int i = 0; i < ops; i++) {
              Path key = Path.of("key " + random.nextInt(KEYS));
              editor.set(key, Value.of("value " + random.nextInt()));
            }
          });
    }
  },
  /**
   * A text. An author types words at one position, corrects them, and occasionally moves the
   * cursor.
   */
  text {
    @Override
    void createDocument(BlockGenerator writer, AuthorId author) {
      writer.commit(author, editor -> editor.make(TEXT, ContainerType.TEXT));
    }

    @Override
    void commit(BlockGenerator writer, AuthorId author, Random random, int ops) {
      int length = length(writer);
      int[] cursor = {random.nextInt(length + 1)};
      int[] newLength = {length};
      writer.commit(
          author,
          editor -> {
            for (int i = 0; i < ops; i++) {
              if (cursor[0] > 0 && random.nextInt(5) == 0) {
                editor.deleteText(TEXT, --cursor[0], 1);
                newLength[0]--;
              } else {
                String character = CHARACTERS.get(random.nextInt(CHARACTERS.size()));
                editor.insertText(TEXT, cursor[0]++, character);
                newLength[0]++;
              }
            }
          });
    }

    private int length(BlockGenerator writer) {
      return writer.state().snapshot().text(TEXT).map(String::length).orElse(0);
    }
  };

  private static final int KEYS = 200;
  private static final Path TEXT = Path.of("body");
  private static final List<String> CHARACTERS = List.of("e", "t", "a", "o", "i", "n", " ", "s");

  /** Creates the document. */
  abstract void createDocument(BlockGenerator writer, AuthorId author);

  /**
   * Makes one commit with the given number of ops. Adjacent characters may be combined into one
   * run.
   */
  abstract void commit(BlockGenerator writer, AuthorId author, Random random, int ops);
}
