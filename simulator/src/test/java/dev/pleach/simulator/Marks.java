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
final class Marks {
  static final String TEXT = "text";
  static final String LIST = "list";

  private Marks() {}

  static Map<String, Value> fields(DocumentSnapshot now) {
    return now.exists() ? ((Value.MapValue) now.toValue()).entries() : Map.of();
  }

  static String text(DocumentSnapshot now) {
    return fields(now).get(TEXT) instanceof Value.Text text ? text.value() : "";
  }

  static List<Value> list(DocumentSnapshot now) {
    return fields(now).get(LIST) instanceof Value.ListValue list ? list.values() : List.of();
  }

  /**
   * Fails unless the documents of a collection contain every expected marker as a key, a character
   * and a list element.
   */
  static void check(Set<String> due, List<DocumentSnapshot> documents, String name) {
    Set<String> lostKeys = new TreeSet<>(due);
    Set<String> lostLetters = new TreeSet<>(due);
    Set<String> lostElements = new TreeSet<>(due);
    for (DocumentSnapshot document : documents) {
      lostKeys.removeAll(fields(document).keySet());
      text(document).codePoints().forEach(letter -> lostLetters.remove(Character.toString(letter)));
      list(document).forEach(element -> lostElements.remove(((Value.Text) element).value()));
    }
    if (!lostKeys.isEmpty() || !lostLetters.isEmpty() || !lostElements.isEmpty()) {
      throw new SimulationFailedException(
          "collection "
              + name
              + " has lost keys "
              + lostKeys
              + ", characters "
              + lostLetters
              + ", elements "
              + lostElements
              + " of "
              + documents.stream().map(DocumentSnapshot::toValue).toList());
    }
  }
}
