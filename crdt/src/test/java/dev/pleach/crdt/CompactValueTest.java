package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Reading a value with one write discards its container. That must have no visible effect. */
class CompactValueTest {
  private static final Path ROWS = Path.of("rows");
  private static final Path STOCK = Path.of("stock");
  private static final List<Value> VALUES =
      List.of(
          Value.of(7),
          Value.of(Long.MIN_VALUE),
          Value.of(0x1p63),
          Value.of(0.1),
          Value.of(1e300),
          Value.of("ab"),
          Value.NULL,
          Value.of(Map.of("a", Value.of(1), "b", Value.of("c"))));

  private final Random random = new Random(1);

  /** A loaded document has applied all ops before its first read, so no container was restored. */
  @Property(tries = 200)
  void read_afterEachRandomEdit_equalsADocumentThatWasNeverRead(@ForAll long seed) {
    for (LocalDocument document : editRandomly(new Random(seed))) {
      byte[] neverRead =
          LocalDocument.load(document.save(), random::nextBytes).read().canonicalBytes();

      assertThat(document.read().canonicalBytes()).isEqualTo(neverRead);
      assertThat(
              LocalDocument.loadTrusted(document.saveCheckpoint(), random::nextBytes)
                  .read()
                  .canonicalBytes())
          .isEqualTo(neverRead);
    }
  }

  static List<LocalDocument> editRandomly(Random random) {
    List<LocalDocument> all =
        new ArrayList<>(List.of(LocalDocument.create("d", random::nextBytes)));
    all.get(0).edit(editor -> editor.push(ROWS, VALUES));
    all.add(all.get(0).fork());
    for (int step = 0; step < 30; step++) {
      int own = random.nextInt(2);
      LocalDocument document = all.get(own);
      switch (random.nextInt(12)) {
        case 0, 1 -> document.apply(all.get(1 - own).updatesSince(document.version()));
        case 2 -> all.set(own, document.fork());
        default -> document.edit(editor -> editValue(editor, random));
      }
      Value _ = document.read().toValue();
    }
    return all;
  }

  private static void editValue(DocumentEditor editor, Random random) {
    boolean isElement = random.nextInt(3) == 0;
    Path path = isElement ? Path.of("rows", "" + random.nextInt(6)) : STOCK;
    Value.Kind kind = editor.get(path).map(Value::kind).orElse(Value.Kind.NULL);
    int choice = random.nextInt(6);
    if (choice < 2 && kind == Value.Kind.TEXT) {
      editor.insertText(path, 0, "x");
    } else if (choice < 2 && kind == Value.Kind.MAP) {
      editor.set(path.key("a"), Value.of(choice));
    } else if (choice < 2 && editor.get(path).equals(Optional.of(Value.of(7)))) {
      editor.increment(path, Value.of(0.5));
    } else if (choice == 2) {
      editor.setAtLeast(path, Value.of(random.nextInt(9)));
    } else if (choice == 3 && !isElement) {
      editor.unset(path);
    } else {
      editor.set(path, VALUES.get(random.nextInt(VALUES.size())));
    }
  }

  @Example
  void increment_concurrentWithAWriteThatWasRead_isAddedToTheWrite() {
    LocalDocument ann = LocalDocument.create("d", random::nextBytes);
    ann.edit(editor -> editor.set(STOCK, Value.of(1)));
    LocalDocument bob = ann.fork();
    ann.edit(editor -> editor.set(STOCK, Value.of(0.25)));
    bob.edit(editor -> editor.increment(STOCK, Value.of(2)));
    assertThat(ann.read().get(STOCK)).contains(Value.of(0.25));

    ann.apply(bob.updatesSince(ann.version()));

    assertThat(ann.read().get(STOCK)).contains(Value.of(2.25));
  }

  /** The cache of a replica estimates the memory of a document from this count. */
  @Example
  void containersCreated_oneValueIsEditedAndReadRepeatedly_doesNotGrow() {
    LocalDocument ann = LocalDocument.create("d", random::nextBytes);
    ann.edit(editor -> editor.set(STOCK, Value.of(0)));
    long before = ann.newEditor().state().containersCreated();

    for (int i = 1; i < 20; i++) {
      Value value = Value.of(i);
      ann.edit(editor -> editor.set(STOCK, value));
      assertThat(ann.read().get(STOCK)).contains(value);
    }

    assertThat(ann.newEditor().state().containersCreated()).isEqualTo(before);
  }

  @Example
  void read_rowsOfALargeTable_shareTheirKeys() {
    LocalDocument ann = LocalDocument.create("d", random::nextBytes);
    Value row = Value.of(Map.of("price", Value.of(1)));
    ann.edit(editor -> editor.push(ROWS, Collections.nCopies(300, row)));

    for (LocalDocument opened :
        List.of(
            LocalDocument.load(ann.save(), random::nextBytes),
            LocalDocument.loadTrusted(ann.saveCheckpoint(), random::nextBytes))) {
      assertThat(keyOfRow(opened, 298)).isSameAs(keyOfRow(opened, 299));
    }
  }

  private static String keyOfRow(LocalDocument document, int row) {
    Value value = document.read().get(Path.of("rows", "" + row)).orElseThrow();
    return ((Value.MapValue) value).entries().firstKey();
  }
}
