package dev.pleach.simulator;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads and checks the unique markers that the devices of a scenario write. Each marker is a key, a
 * text character and a list element of a document.
 */
final class Markers {
  static final String TEXT = "text";
  static final String LIST = "list";

  private Markers() {}

  static Map<String, Value> fields(DocumentSnapshot snapshot) {
    return snapshot.exists() ? ((Value.MapValue) snapshot.toValue()).entries() : Map.of();
  }

  static String text(DocumentSnapshot snapshot) {
    return fields(snapshot).get(TEXT) instanceof Value.Text text ? text.value() : "";
  }

  static List<Value> list(DocumentSnapshot snapshot) {
    return fields(snapshot).get(LIST) instanceof Value.ListValue list ? list.values() : List.of();
  }

  /**
   * Fails unless the documents of a collection contain every expected marker as a key, a character
   * and a list element.
   */
  static void check(Set<String> expected, List<DocumentSnapshot> documents, String name) {
    Set<String> lostKeys = new TreeSet<>(expected);
    Set<String> lostCharacters = new TreeSet<>(expected);
    Set<String> lostElements = new TreeSet<>(expected);
    for (DocumentSnapshot document : documents) {
      lostKeys.removeAll(fields(document).keySet());
      text(document)
          .codePoints()
          .forEach(character -> lostCharacters.remove(Character.toString(character)));
      list(document).forEach(element -> lostElements.remove(((Value.Text) element).value()));
    }
    if (!lostKeys.isEmpty() || !lostCharacters.isEmpty() || !lostElements.isEmpty()) {
      throw new SimulationFailedException(
          "collection "
              + name
              + " has lost keys "
              + lostKeys
              + ", characters "
              + lostCharacters
              + ", elements "
              + lostElements
              + " of "
              + documents.stream().map(DocumentSnapshot::toValue).toList());
    }
  }
}
