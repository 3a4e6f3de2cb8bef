package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Converter;
import dev.pleach.docdb.internal.mapping.ObjectReader;
import dev.pleach.docdb.internal.mapping.ObjectType;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How a program's objects are stored as documents: their class, converters for types of its own,
 * which fields are trees, and lifts from what earlier versions of the program store. {@link
 * Collection#as(Mapping)} applies it; see docs/TYPES.md and docs/SCHEMAS.md.
 *
 * <p>An immutable value, safe to share between threads; nothing of it is stored or synced. The
 * functions that it is given, like the constructors of the classes, may be called on any thread, on
 * the engine's too: they must be pure and return soon.
 *
 * @param <T> the class of the objects
 */
public final class Mapping<T> {
  private static final String ID = "id";

  private record Lift(UnaryOperator<Document> up, UnaryOperator<Document> down) {}

  private final Class<T> type;
  private final List<Converter<?, ?>> converters;
  private final List<String> trees;
  private final List<Lift> lifts;

  /** Empty where the objects are documents. */
  private final Optional<ObjectType> fields;

  private final ObjectReader reader;

  private Mapping(
      Class<T> type, List<Converter<?, ?>> converters, List<String> trees, List<Lift> lifts) {
    this.type = type;
    this.converters = converters;
    this.trees = trees;
    this.lifts = lifts;
    this.fields = type == Document.class ? Optional.empty() : Optional.of(ObjectType.of(type));
    this.reader = new ObjectReader(converters);
  }

  /**
   * Returns the mapping that stores each field of a class under its name.
   *
   * @param type a record; a class with a constructor without parameters, or with one that takes its
   *     fields, as a Kotlin data class; or {@link Document}, to lift plain documents
   * @throws InvalidDocumentException if it is none of these
   */
  public static <T> Mapping<T> of(Class<T> type) {
    return new Mapping<>(type, List.of(), List.of(), List.of());
  }

  /**
   * Returns this mapping with a converter, for fields, elements and ids of a type, at any depth. Of
   * several that fit an object the last one given counts. The functions never see null; a document
   * for which {@code read} throws is a misfit.
   *
   * @param stored a type that is stored without a converter, such as {@code Long.class}; filters,
   *     sorts and indexes see this
   * @throws IllegalArgumentException if a type is primitive
   */
  public <V, S> Mapping<T> withConverter(
      Class<V> own,
      Class<S> stored,
      Function<? super V, ? extends S> write,
      Function<? super S, ? extends V> read) {
    if (own.isPrimitive() || stored.isPrimitive()) {
      throw new IllegalArgumentException(
          "a converter from "
              + own
              + " to "
              + stored
              + "; name a primitive's class, as Long.class");
    }
    List<Converter<?, ?>> all = new ArrayList<>(converters);
    all.add(0, new Converter<>(own, stored, write, read));
    return new Mapping<>(type, List.copyOf(all), trees, lifts);
  }

  /**
   * Returns this mapping with a field that is stored as a tree (docs/TREES.md): a list of nodes,
   * each with an {@code id} that is stored as text and a list {@code children} of further nodes.
   * This is needed to create trees; one that is there is read and updated as a tree without it.
   *
   * @param field a field of the document itself, by its stored name
   * @throws IllegalArgumentException if it is a path
   */
  public Mapping<T> withTree(String field) {
    return new Mapping<>(type, converters, with(trees, requireField(field)), lifts);
  }

  /**
   * Returns this mapping with a step from the form in which documents are stored to the form that
   * this program wants. Documents are lifted as they are read, by the steps in their order, and
   * lowered as they are written, in reverse. So each fact stays in the field in which earlier
   * programs read and write it, and filters, sorts, updates by operators, indexes and schemas name
   * that field. A lift writes nothing; a document for which it throws is a misfit.
   *
   * @param lift is given every document, whichever program wrote it
   * @param lower takes back what {@code lift} has moved, split or converted, and passes new fields
   *     through. An object that would not be read as it was written is refused
   */
  public Mapping<T> withLift(UnaryOperator<Document> lift, UnaryOperator<Document> lower) {
    return new Mapping<>(type, converters, trees, with(lifts, new Lift(lift, lower)));
  }

  /**
   * Returns this mapping with a {@linkplain #withLift lift} that gives a field of the document
   * another name in this program.
   *
   * @throws IllegalArgumentException if one is a path
   */
  public Mapping<T> withRenamed(String stored, String field) {
    requireField(stored);
    requireField(field);
    return withLift(one -> renamed(one, stored, field), one -> renamed(one, field, stored));
  }

  /**
   * Returns this mapping with a {@linkplain #withLift lift} that gives a value to a field that a
   * document lacks. Filters do not see it.
   *
   * @param value converted by the converters that were given so far
   * @throws IllegalArgumentException if the field is a path
   */
  public Mapping<T> withDefault(String field, Object value) {
    requireField(field);
    Value stored = toValue(value);
    return withLift(
        one -> one.fields().containsKey(field) ? one : one.with(field, stored), one -> one);
  }

  private static <E> List<E> with(List<E> list, E last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  private static String requireField(String field) {
    if (field.isEmpty() || field.indexOf('.') >= 0 || field.equals(Document.ID)) {
      throw new IllegalArgumentException(
          "'" + field + "': name a field of the document itself, other than _id");
    }
    return field;
  }

  private static Document renamed(Document document, String from, String to) {
    Value value = document.fields().get(from);
    Document rest = document.without(from).without(to);
    return value == null ? rest : rest.with(to, value);
  }

  /**
   * Returns what is stored for a value. Filters and updates know no converters: give them this.
   *
   * @throws InvalidDocumentException if it cannot be stored
   */
  public Value toValue(Object value) {
    return Values.ofObject(value, this::converted);
  }

  private Object converted(Object object) {
    for (Converter<?, ?> converter : converters) {
      if (converter.type().isInstance(object)) {
        return converter.write(object);
      }
    }
    return object;
  }

  /**
   * Returns the document that is stored for an object.
   *
   * @throws InvalidDocumentException if it cannot be stored
   */
  public Document toDocument(T object) {
    return lower(fieldsOf(object));
  }

  /**
   * Returns the object that a stored document stands for.
   *
   * @throws InvalidDocumentException if it is a misfit, naming the place
   */
  public T toObject(Document document) {
    try {
      Document lifted = lift(document);
      if (fields.isEmpty()) {
        return type.cast(lifted);
      }
      Document named = isIdRenamed() ? lifted.with(ID, lifted.id().orElse(Value.NULL)) : lifted;
      return type.cast(fields.get().make(reader, named.fields(), ""));
    } catch (InvalidDocumentException e) {
      throw new InvalidDocumentException(
          "document "
              + JsonText.shown(document.id().orElse(Value.NULL))
              + " is no "
              + type.getSimpleName()
              + ": "
              + e.getMessage());
    }
  }

  private boolean isIdRenamed() {
    return fields.filter(all -> all.hasField(ID) && !all.hasField(Document.ID)).isPresent();
  }

  private Document fieldsOf(T object) {
    if (object instanceof Document document) {
      return document;
    }
    Document document = Document.merged(Values.ofFields(object, this::converted));
    Value id = document.fields().get(ID);
    return isIdRenamed() && id != null ? document.without(ID).with(Document.ID, id) : document;
  }

  private Document lift(Document stored) {
    Document document = stored;
    for (Lift lift : lifts) {
      document = step(lift.up(), document);
    }
    return document;
  }

  private Document lower(Document lifted) {
    Document document = lifted;
    for (int i = lifts.size() - 1; i >= 0; i--) {
      document = step(lifts.get(i).down(), document);
    }
    return document;
  }

  /** No step changes the {@code _id}, also one that builds its document anew. */
  private static Document step(UnaryOperator<Document> step, Document document) {
    try {
      Document made = step.apply(document);
      return document.id().map(id -> made.with(Document.ID, id)).orElse(made);
    } catch (RuntimeException e) {
      throw new InvalidDocumentException("a function of withLift refuses it: " + e);
    }
  }

  // ---------------------------------------------------------------- for typed collections

  /** As {@link #toDocument}, for an object that is about to be written. */
  Document toWritten(T object) {
    Document own = fieldsOf(object);
    Document stored = lower(own);
    if (!lifts.isEmpty()) {
      Map<String, Value> again = lift(stored).fields();
      own.fields().forEach((name, value) -> requireKept(name, value, again));
    }
    return stored;
  }

  private static void requireKept(String name, Value value, Map<String, Value> again) {
    Value read = again.getOrDefault(name, Value.NULL);
    if (!isKept(value, read)) {
      throw new InvalidDocumentException(
          "at '"
              + name
              + "': "
              + JsonText.shown(value)
              + " would be read as "
              + JsonText.shown(read)
              + "; the functions of withLift must undo each other");
    }
  }

  /** A lift may add defaults, at any depth. */
  private static boolean isKept(Value written, Value read) {
    if (PathValues.isObject(written) && PathValues.isObject(read)) {
      Map<String, Value> all = ((Value.MapValue) read).entries();
      return ((Value.MapValue) written)
          .entries().entrySet().stream()
              .allMatch(one -> isKept(one.getValue(), all.getOrDefault(one.getKey(), Value.NULL)));
    }
    if (written instanceof Value.ListValue one && read instanceof Value.ListValue other) {
      return one.values().size() == other.values().size()
          && IntStream.range(0, one.values().size())
              .allMatch(i -> isKept(one.values().get(i), other.values().get(i)));
    }
    return written.equals(read);
  }

  /** Returns what this program would write of a stored document; empty of a misfit. */
  Optional<Document> known(Document stored) {
    try {
      return Optional.of(toDocument(toObject(stored)));
    } catch (InvalidDocumentException misfit) {
      return Optional.empty();
    }
  }

  boolean hasField(String name) {
    return fields.filter(all -> all.hasField(name)).isPresent();
  }

  boolean isOfDocuments() {
    return fields.isEmpty();
  }

  List<String> trees() {
    return trees;
  }

  ObjectReader reader() {
    return reader;
  }

  /** Returns the stored names of an object's sets; one that is renamed is known by its value. */
  Set<String> sets(T object) {
    Set<String> own = fields.map(ObjectType::sets).orElse(Set.of());
    if (own.isEmpty() || lifts.isEmpty()) {
      return own;
    }
    Document lifted = fieldsOf(object);
    List<Value> values = own.stream().map(lifted.fields()::get).toList();
    Set<String> stored = new HashSet<>(own);
    lower(lifted)
        .fields()
        .forEach(
            (name, value) -> {
              if (!hasField(name) && values.contains(value)) {
                stored.add(name);
              }
            });
    return stored;
  }
}
