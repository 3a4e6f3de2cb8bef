package dev.pleach.docdb;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The named fields of a request from the HTTP API or from a web page. A method throws {@link
 * IllegalArgumentException} if a required field is missing or has the wrong type.
 *
 * @hidden
 */
@InternalApi
public abstract class RequestFields {
  private static final int QUOTED_CHARS_MAX = 200;

  /** Creates an instance. */
  protected RequestFields() {}

  /** Returns the value of a field, or {@link Value#NULL} if the field is missing. */
  protected abstract Value read(String name);

  /** Returns the exception for a field that does not have the expected type. */
  protected static IllegalArgumentException invalidField(
      String name, String expected, Optional<Value> actual) {
    String json = actual.map(Json::write).orElse("nothing");
    String quoted =
        json.length() > QUOTED_CHARS_MAX ? json.substring(0, QUOTED_CHARS_MAX) + "..." : json;
    return new IllegalArgumentException("'" + name + "' must be " + expected + ", got " + quoted);
  }

  /** Returns a field, or empty if the field is missing or null. */
  public final Optional<Value> get(String name) {
    return Optional.of(read(name)).filter(value -> !value.equals(Value.NULL));
  }

  /** Returns true if a field is neither missing nor null. */
  public boolean has(String name) {
    return get(name).isPresent();
  }

  /** Returns true if a field is true. */
  public boolean isSet(String name) {
    return read(name).equals(Value.of(true));
  }

  /** Returns a required field of any type. */
  public final Value value(String name) {
    return get(name).orElseThrow(() -> invalidField(name, "a value", Optional.empty()));
  }

  /** Returns a required string. */
  public final String string(String name) {
    return optionalString(name).orElseThrow(() -> invalidField(name, "a string", get(name)));
  }

  /** Returns a field if the field is a string. */
  public final Optional<String> optionalString(String name) {
    return read(name) instanceof Value.Text text ? Optional.of(text.value()) : Optional.empty();
  }

  /** Returns an optional integer. */
  public final Optional<Long> optionalLong(String name) {
    Optional<Value> given = get(name);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    if (given.get() instanceof Value.Int integer && integer.isInt64()) {
      return Optional.of(integer.int64());
    }
    throw invalidField(name, "an integer", given);
  }

  /** Returns a required object. */
  public final Document document(String name) {
    return toDocument(name, get(name));
  }

  /** Returns a required array of objects. */
  public final List<Document> documents(String name) {
    return toDocuments(name, list(name));
  }

  /** Returns a required array. */
  public final List<Value> list(String name) {
    if (read(name) instanceof Value.ListValue list) {
      return list.values();
    }
    throw invalidField(name, "an array", get(name));
  }

  /** Returns an array of strings, or an empty list if the field is missing. */
  public List<String> strings(String name) {
    List<String> strings = new ArrayList<>();
    for (Value element : has(name) ? list(name) : List.<Value>of()) {
      if (!(element instanceof Value.Text text)) {
        throw invalidField(name, "an array of strings", Optional.of(element));
      }
      strings.add(text.value());
    }
    return strings;
  }

  /** Returns the field {@code filter}, which matches all documents by default. */
  public final Filter filter() {
    reject("query", "use 'filter'");
    return has("filter") ? Filter.parse(document("filter")) : Filter.all();
  }

  /** Returns the field {@code update}, which has update operators or is a list of stages. */
  public final Update update() {
    Optional<Value> update = get("update");
    return update.orElse(Value.NULL) instanceof Value.ListValue stages
        ? Update.pipeline(toDocuments("update", stages.values()))
        : Update.parse(toDocument("update", update));
  }

  /** Rejects an option of MongoDB, because ignoring the option would select other documents. */
  final void reject(String option, String remedy) {
    if (has(option)) {
      throw new IllegalArgumentException("this call does not support '" + option + "'; " + remedy);
    }
  }

  static RequestFields of(Document object) {
    return new RequestFields() {
      @Override
      protected Value read(String name) {
        return object.fields().getOrDefault(name, Value.NULL);
      }
    };
  }

  private static List<Document> toDocuments(String name, List<Value> elements) {
    return elements.stream().map(element -> toDocument(name, Optional.of(element))).toList();
  }

  /** Wraps a map without copying, because the JSON parser has already validated its values. */
  private static Document toDocument(String name, Optional<Value> value) {
    if (value.orElse(Value.NULL) instanceof Value.MapValue map) {
      return Document.ofMerged(map);
    }
    throw invalidField(name, "an object", value);
  }
}
