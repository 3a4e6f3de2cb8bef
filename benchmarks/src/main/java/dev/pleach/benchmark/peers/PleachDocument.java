package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Measures Pleach through {@link LocalDocument}, which signs and verifies commits. */
final class PleachDocument implements MeasuredDocument {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Path TEXT = Path.of("text");
  private static final Path FIELDS = Path.of("fields");
  private static final Path LIST = Path.of("list");
  private static final Path TREE = Path.of("tree");
  private static final Value.MapValue EMPTY = (Value.MapValue) Value.of(Map.of());

  private final LocalDocument document;

  PleachDocument(LocalDocument document) {
    this.document = document;
  }

  static MeasuredDocument create() {
    LocalDocument document = LocalDocument.create("measured", RANDOM::nextBytes);
    document.edit(editor -> editor.make(TEXT, ContainerType.TEXT));
    return new PleachDocument(document);
  }

  @Override
  public MeasuredDocument createEmpty() {
    return create();
  }

  @Override
  public MeasuredDocument load(byte[] saved) {
    return new PleachDocument(LocalDocument.load(saved, RANDOM::nextBytes));
  }

  @Override
  public MeasuredDocument fork() {
    return new PleachDocument(document.fork());
  }

  @Override
  public void edit(List<Patch> patches) {
    document.edit(
        editor -> {
          for (Patch patch : patches) {
            if (patch.deleted() > 0) {
              editor.deleteText(TEXT, patch.position(), patch.deleted());
            }
            if (!patch.inserted().isEmpty()) {
              editor.insertText(TEXT, patch.position(), patch.inserted());
            }
          }
        });
  }

  @Override
  public void markBold(int position, int length) {
    document.edit(editor -> editor.markText(TEXT, position, length, "bold", Value.of(true)));
  }

  @Override
  public void set(String field, String value) {
    document.edit(editor -> editor.set(FIELDS.key(field), Value.of(value)));
  }

  @Override
  public void push(String value) {
    document.edit(editor -> editor.push(LIST, List.of(Value.of(value))));
  }

  @Override
  public Supplier<byte[]> trackUpdates() {
    byte[] version = document.heads();
    return () -> document.updatesSince(version);
  }

  @Override
  public void endBlock() {
    byte[] _ = document.heads();
  }

  @Override
  public void change(Script.Step step) {
    int index = step.index();
    Path shape = FIELDS.key("s" + index);
    Value a = Value.of(step.a());
    Value b = Value.of(step.b());
    TreePlace place = step.a() < 0 ? TreePlace.top() : TreePlace.into("n" + step.a());
    document.edit(
        editor -> {
          switch (step.kind()) {
            case SHAPE -> editor.set(shape, Value.of(ScriptGenerator.shape(step.a(), step.b())));
            case DRAG -> editor.set(shape.key("x"), a).set(shape.key("y"), b);
            case NUMBER -> editor.insertAt(LIST, index, List.of(a));
            case ROW -> editor.insertAt(LIST, index, List.of(EMPTY));
            case CELL -> editor.set(LIST.key(Integer.toString(index)).key("c" + step.a()), b);
            case NODE -> editor.addNode(TREE, "n" + index, EMPTY, place);
            case MOVE -> editor.moveNode(TREE, "n" + index, place);
            default -> throw new IllegalArgumentException(step + " is not an edit");
          }
        });
  }

  @Override
  public void observe() {
    Runnable _ = document.observe(_ -> {});
  }

  @Override
  public String parents() {
    Map<Integer, Integer> parents = new TreeMap<>();
    collectParents(document.read().get(TREE).orElseThrow(), -1, parents);
    return ScriptGenerator.describeParents(parents.values().stream().mapToInt(Integer::intValue));
  }

  private static void collectParents(Value children, int parent, Map<Integer, Integer> parents) {
    for (Value child : ((Value.ListValue) children).values()) {
      Map<String, Value> fields = ((Value.MapValue) child).entries();
      int node = Integer.parseInt(string(Objects.requireNonNull(fields.get("_id"))).substring(1));
      parents.put(node, parent);
      collectParents(Objects.requireNonNull(fields.get("children")), node, parents);
    }
  }

  @Override
  public Value read() {
    return document.read().toValue();
  }

  @Override
  public void apply(byte[] updates) {
    document.apply(updates);
  }

  @Override
  public void applyAll(List<byte[]> updates) {
    document.applyAll(updates);
  }

  @Override
  public byte[] save() {
    return document.save();
  }

  @Override
  public byte[] saveOwn() {
    return document.saveCheckpoint();
  }

  @Override
  public MeasuredDocument loadOwn(byte[] saved) {
    return new PleachDocument(LocalDocument.loadTrusted(saved, RANDOM::nextBytes));
  }

  @Override
  public String text() {
    return document.read().text(TEXT).orElseThrow();
  }

  @Override
  public String markedText() {
    StringBuilder text = new StringBuilder();
    for (Value value : document.read().spans(TEXT).orElseThrow()) {
      Map<String, Value> span = ((Value.MapValue) value).entries();
      String part = string(Objects.requireNonNull(span.get("insert")));
      text.append(span.containsKey("attributes") ? part.toUpperCase(Locale.ROOT) : part);
    }
    return text.toString();
  }

  @Override
  public String field(String name) {
    return string(document.read().get(FIELDS.key(name)).orElseThrow());
  }

  @Override
  public List<String> list() {
    Value.ListValue list = (Value.ListValue) document.read().get(LIST).orElseThrow();
    return list.values().stream().map(PleachDocument::string).toList();
  }

  private static String string(Value value) {
    return ((Value.Text) value).value();
  }
}
