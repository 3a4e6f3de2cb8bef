package dev.pleach.test;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Sort;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Captures the documents and conflicts of a collection on one device, and compares them with those
 * on another device.
 */
final class CollectionContents {
  private static final int VALUE_CHARS_MAX = 200;

  private final String device;
  private final String collection;
  private final Predicate<Document> isRequired;
  private final Map<Value, Document> documents = new LinkedHashMap<>();
  private final Map<Field, Value> conflicts = new LinkedHashMap<>();

  private record Field(Value id, String path) {}

  /**
   * Captures a collection.
   *
   * @param isRequired true for the documents that the device must have
   */
  CollectionContents(String device, Collection source, Predicate<Document> isRequired) {
    this.isRequired = isRequired;
    this.device = device;
    this.collection = source.name();
    for (Document document : source.find().sort(Sort.ascending(Document.ID)).toList()) {
      documents.put(document.id().orElseThrow(), document);
    }
    try (Stream<Conflict> all = source.conflicts(Filter.all())) {
      all.forEach(one -> conflicts.put(new Field(one.id(), one.path()), Value.of(one.values())));
    }
  }

  /** Describes the first field that differs on another device, or returns empty. */
  Optional<String> firstDifference(CollectionContents other) {
    for (Value id : union(documents, other.documents)) {
      if (!isCompared(other, id)) {
        continue;
      }
      Optional<String> found = compare(other, id, "", valueOf(id), other.valueOf(id));
      if (found.isPresent()) {
        return found;
      }
    }
    for (Field field : union(conflicts, other.conflicts)) {
      Value mine = conflicts.get(field);
      Value theirs = other.conflicts.get(field);
      if (!Objects.equals(mine, theirs) && isCompared(other, field.id())) {
        String location = ", the conflict of field '" + field.path() + "'";
        return Optional.of(describe(other, field.id(), location, mine, theirs));
      }
    }
    return Optional.empty();
  }

  private boolean isCompared(CollectionContents other, Value id) {
    return hasOrRequires(other, id) && other.hasOrRequires(this, id);
  }

  private boolean hasOrRequires(CollectionContents other, Value id) {
    Document theirs = other.documents.get(id);
    return documents.containsKey(id) || theirs == null || isRequired.test(theirs);
  }

  private @Nullable Value valueOf(Value id) {
    return Optional.ofNullable(documents.get(id)).map(Document::toValue).orElse(null);
  }

  private Optional<String> compare(
      CollectionContents other,
      Value id,
      String path,
      @Nullable Value mine,
      @Nullable Value theirs) {
    if (Objects.equals(mine, theirs)) {
      return Optional.empty();
    }
    if (mine instanceof Value.MapValue left && theirs instanceof Value.MapValue right) {
      for (String key : union(left.entries(), right.entries())) {
        String child = path.isEmpty() ? key : path + "." + key;
        Optional<String> found =
            compare(other, id, child, left.entries().get(key), right.entries().get(key));
        if (found.isPresent()) {
          return found;
        }
      }
    }
    String location = path.isEmpty() ? "" : ", field '" + path + "'";
    return Optional.of(describe(other, id, location, mine, theirs));
  }

  private String describe(
      CollectionContents other,
      Value id,
      String location,
      @Nullable Value mine,
      @Nullable Value theirs) {
    return String.format(
        "collection '%s', document %s%s is %s on %s and %s on %s",
        collection, format(id), location, format(mine), device, format(theirs), other.device);
  }

  private static String format(@Nullable Value value) {
    String text = value == null ? "absent" : Json.write(value);
    return text.length() <= VALUE_CHARS_MAX ? text : text.substring(0, VALUE_CHARS_MAX) + "...";
  }

  private static <K> List<K> union(Map<K, ?> one, Map<K, ?> other) {
    Set<K> keys = new LinkedHashSet<>(one.keySet());
    keys.addAll(other.keySet());
    return List.copyOf(keys);
  }
}
