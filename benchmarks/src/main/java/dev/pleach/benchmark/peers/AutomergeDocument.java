package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.dag.Value;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.automerge.AmValue;
import org.automerge.ChangeHash;
import org.automerge.Document;
import org.automerge.ExpandMark;
import org.automerge.MapEntry;
import org.automerge.Mark;
import org.automerge.ObjectId;
import org.automerge.ObjectType;
import org.automerge.Transaction;

/** Measures Automerge through its Java binding, which calls a native library. */
final class AutomergeDocument implements MeasuredDocument {
  /** The version of the binding in the pom. */
  static final String VERSION = "0.0.7";

  private final Document document;
  private final ObjectId text;
  private final ObjectId fields;
  private final ObjectId list;

  private AutomergeDocument(Document document) {
    this.document = document;
    this.text = ((AmValue.Text) document.get(ObjectId.ROOT, "text").orElseThrow()).getId();
    this.fields = ((AmValue.Map) document.get(ObjectId.ROOT, "fields").orElseThrow()).getId();
    this.list = ((AmValue.List) document.get(ObjectId.ROOT, "list").orElseThrow()).getId();
  }

  static MeasuredDocument create() {
    Document document = new Document();
    try (Transaction transaction = document.startTransaction()) {
      transaction.set(ObjectId.ROOT, "text", ObjectType.TEXT);
      transaction.set(ObjectId.ROOT, "fields", ObjectType.MAP);
      transaction.set(ObjectId.ROOT, "list", ObjectType.LIST);
      transaction.commit();
    }
    return new AutomergeDocument(document);
  }

  private void commit(Consumer<Transaction> change) {
    try (Transaction transaction = document.startTransaction()) {
      change.accept(transaction);
      transaction.commit();
    }
  }

  @Override
  public MeasuredDocument createEmpty() {
    return create();
  }

  @Override
  public MeasuredDocument load(byte[] saved) {
    return new AutomergeDocument(Document.load(saved));
  }

  @Override
  public MeasuredDocument fork() {
    return new AutomergeDocument(document.fork());
  }

  @Override
  public void edit(List<Patch> patches) {
    commit(
        transaction -> {
          for (Patch patch : patches) {
            transaction.spliceText(text, patch.position(), patch.deleted(), patch.inserted());
          }
        });
  }

  @Override
  public void markBold(int position, int length) {
    commit(
        transaction ->
            transaction.mark(text, position, position + length, "bold", true, ExpandMark.AFTER));
  }

  @Override
  public void set(String field, String value) {
    commit(transaction -> transaction.set(fields, field, value));
  }

  @Override
  public void push(String value) {
    commit(transaction -> transaction.insert(list, transaction.length(list), value));
  }

  @Override
  public Supplier<byte[]> trackUpdates() {
    ChangeHash[] heads = document.getHeads();
    return () -> document.encodeChangesSince(heads);
  }

  @Override
  public void apply(byte[] updates) {
    document.applyEncodedChanges(updates);
  }

  /** Passes the concatenated changes in one call. */
  @Override
  public void applyAll(List<byte[]> updates) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    updates.forEach(all::writeBytes);
    apply(all.toByteArray());
  }

  /** Supports only shapes, because the binding runs no other steps. */
  @Override
  public void change(Script.Step step) {
    if (step.kind() != Script.Kind.SHAPE) {
      throw new UnsupportedOperationException("this adapter cannot perform " + step);
    }
    commit(
        transaction -> {
          ObjectId shape = transaction.set(fields, "s" + step.index(), ObjectType.MAP);
          ScriptGenerator.shape(step.a(), step.b())
              .forEach(
                  (key, value) -> {
                    if (value instanceof Value.Int number) {
                      transaction.set(shape, key, (int) number.int64());
                    } else {
                      transaction.set(shape, key, ((Value.Text) value).value());
                    }
                  });
        });
  }

  /** Reads the text and the fields, because no step of this adapter edits the list. */
  @Override
  public Value read() {
    return Value.of(Map.of("text", Value.of(text()), "fields", readMap(fields)));
  }

  private Value readMap(ObjectId map) {
    Map<String, Value> entries = new HashMap<>();
    for (MapEntry entry : document.mapEntries(map).orElseThrow()) {
      AmValue value = entry.getValue();
      if (value instanceof AmValue.Map inner) {
        entries.put(entry.getKey(), readMap(inner.getId()));
      } else if (value instanceof AmValue.Int number) {
        entries.put(entry.getKey(), Value.of(number.getValue()));
      } else {
        entries.put(entry.getKey(), Value.of(string(value)));
      }
    }
    return Value.of(entries);
  }

  @Override
  public byte[] save() {
    return document.save();
  }

  @Override
  public String text() {
    return document.text(text).orElseThrow();
  }

  @Override
  public String markedText() {
    char[] characters = text().toCharArray();
    for (Mark mark : document.marks(text)) {
      for (int i = (int) mark.getStart(); i < mark.getEnd(); i++) {
        characters[i] = Character.toUpperCase(characters[i]);
      }
    }
    return new String(characters);
  }

  @Override
  public String field(String name) {
    return string(document.get(fields, name).orElseThrow());
  }

  @Override
  public List<String> list() {
    return Arrays.stream(document.listItems(list).orElseThrow())
        .map(AutomergeDocument::string)
        .toList();
  }

  private static String string(AmValue value) {
    return ((AmValue.Str) value).getValue();
  }

  @Override
  public void close() {
    document.free();
  }
}
