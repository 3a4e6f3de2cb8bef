package dev.pleach.test;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.CustomDocuments;
import dev.pleach.replica.internal.CustomDocuments.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Compares the documents of custom data types between devices. Not thread-safe. */
final class CustomTypeComparison {
  private final Map<ScopeId, List<Copy>> scopes = new TreeMap<>();

  private record Copy(TestDevice device, Map<DocumentId, Entry> documents) {}

  void add(TestDevice device, CustomDocuments contents) {
    scopes
        .computeIfAbsent(contents.scope().scopeId(), _ -> new ArrayList<>())
        .add(new Copy(device, contents.documents()));
  }

  /** Compares all pairs, because a device that does not know a type cannot compare its states. */
  Optional<String> firstDifference() {
    for (List<Copy> copies : scopes.values()) {
      for (Copy one : copies) {
        Optional<String> difference =
            copies.stream().flatMap(other -> compare(one, other).stream()).findFirst();
        if (difference.isPresent()) {
          return difference;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> compare(Copy one, Copy other) {
    for (Map.Entry<DocumentId, Entry> document : one.documents().entrySet()) {
      Entry mine = document.getValue();
      Entry theirs = other.documents().get(document.getKey());
      if (theirs == null || !areEqual(mine, theirs)) {
        return Optional.of(
            String.format(
                "document %s of data type %s is %s on %s and %s on %s",
                document.getKey(),
                mine.type(),
                describe(mine),
                one.device(),
                describe(theirs),
                other.device()));
      }
    }
    return Optional.empty();
  }

  private static boolean areEqual(Entry one, Entry other) {
    return one.state().isPresent() && other.state().isPresent()
        ? one.state().orElseThrow().hash().equals(other.state().orElseThrow().hash())
        : one.heads().equals(other.heads());
  }

  private static String describe(@Nullable Entry entry) {
    return entry == null
        ? "absent"
        : entry
            .state()
            .map(CustomDocuments.State::text)
            .orElse("at the commits " + entry.heads().heads());
  }
}
