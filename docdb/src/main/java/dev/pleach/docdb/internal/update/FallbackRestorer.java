package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces the fallbacks in an application's copy of a document with the stored values for which
 * they stand, such as an enum constant that only a newer version knows. A patch then works as if
 * the application knew these values, and never writes a fallback that the application has only
 * read.
 */
public final class FallbackRestorer {
  /** Recognizes a value that the application reads in place of the stored value of a field. */
  public interface FallbackTest {
    boolean isFallback(String field, Value stored, Value read);
  }

  private final FallbackTest test;

  public FallbackRestorer(FallbackTest test) {
    this.test = test;
  }

  /**
   * Returns a copy with the stored value in place of each fallback that the copy has not changed.
   *
   * @param read the stored document as the application reads the document
   * @throws dev.pleach.docdb.InvalidDocumentException if a list element with a fallback cannot be
   *     identified in the copy
   */
  public Document restore(Document stored, Document read, Document copy) {
    return ApiBridge.mergedDocument(
        (Value.MapValue) restore("", stored.toValue(), read.toValue(), copy.toValue()));
  }

  private Value restore(String field, Value stored, Value read, Value copy) {
    if (stored.equals(read)) {
      return copy;
    }
    if (test.isFallback(field, stored, read)) {
      return copy.equals(read) ? stored : copy;
    }
    if (stored instanceof Value.ListValue one
        && read instanceof Value.ListValue two
        && copy instanceof Value.ListValue three) {
      return restoreElements(field, one.values(), two.values(), three);
    }
    if (!ValuePatch.areObjects(Optional.of(stored), Optional.of(read), Optional.of(copy))) {
      return copy;
    }
    Map<String, Value> restored = new HashMap<>(fields(copy));
    restored.replaceAll(
        (name, value) -> restore(name, child(stored, name), child(read, name), value));
    return restored.equals(fields(copy)) ? copy : Value.of(restored);
  }

  private Value restoreElements(
      String field, List<Value> stored, List<Value> read, Value.ListValue copy) {
    Set<Value> storedElements = new HashSet<>(stored);
    Set<Value> unread = new HashSet<>(stored);
    List<Value> sources = new ArrayList<>();
    for (int i = 0; i < read.size(); i++) {
      Value element = read.get(i);
      Value atIndex = stored.size() == read.size() ? stored.get(i) : element;
      // A set or a constructor may have reordered the elements.
      sources.add(
          stored.size() == read.size() && isReadAs(field, atIndex, element)
              ? atIndex
              : storedElements.contains(element)
                  ? element
                  : stored.stream()
                      .filter(one -> isReadAs(field, one, element))
                      .findFirst()
                      .orElse(atIndex));
      unread.remove(sources.get(i));
    }
    List<Value> restored = new ArrayList<>(copy.values());
    int[] indexes = ElementPairs.pair(read, copy.values(), new boolean[restored.size()]);
    for (int i = 0; i < read.size(); i++) {
      Value element = read.get(i);
      Value source = sources.get(i);
      ElementPairs.requireIdentified(
          field, i, read, copy.values(), indexes, () -> hasFallback(field, source, element));
      if (indexes[i] >= 0) {
        restored.set(indexes[i], restore(field, source, element, restored.get(indexes[i])));
      }
    }
    // A set shows one fallback for several unknown values.
    for (Value element : stored) {
      if (unread.remove(element)
          && copy.values().stream()
              .anyMatch(one -> isReadAs(field, element, one) && hasFallback(field, element, one))) {
        restored.add(element);
      }
    }
    return restored.equals(copy.values()) ? copy : Value.of(restored);
  }

  private boolean hasFallback(String field, Value stored, Value read) {
    return !restore(field, stored, read, read).equals(read);
  }

  /** Ignores nested lists, and the fields for which the application may read a default value. */
  private boolean isReadAs(String field, Value stored, Value read) {
    if (PathValues.isObject(stored) && PathValues.isObject(read)) {
      return fields(stored).entrySet().stream()
          .filter(one -> !one.getValue().equals(Value.NULL))
          .filter(one -> fields(read).containsKey(one.getKey()))
          .allMatch(one -> isReadAs(one.getKey(), one.getValue(), child(read, one.getKey())));
    }
    return (stored instanceof Value.ListValue && read instanceof Value.ListValue)
        || DocumentOrder.equal(stored, read)
        || test.isFallback(field, stored, read);
  }

  private static Value child(Value object, String name) {
    return fields(object).getOrDefault(name, Value.NULL);
  }

  private static Map<String, Value> fields(Value object) {
    return ((Value.MapValue) object).entries();
  }
}
