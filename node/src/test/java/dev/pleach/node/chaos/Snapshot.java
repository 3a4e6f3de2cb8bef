package dev.pleach.node.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The documents that one node has returned, by collection and id. */
record Snapshot(Map<String, Map<String, JsonNode>> collections) {
  static final String ITEMS = "items";
  static final String SHARED = "shared";
  static final String BANK = "bank";
  static final List<String> COLLECTIONS = List.of(ITEMS, SHARED, BANK);

  static final String COUNTERS = "counters";
  static final List<String> LISTS = List.of("list-0", "list-1", "list-2");

  /** The accounts that several nodes write. */
  static final List<String> SHARED_ACCOUNTS =
      List.of("shared-0", "shared-1", "shared-2", "shared-3");

  /** Returns the accounts that only the given node writes. */
  static List<String> accountsOf(String node) {
    return List.of(node + "-0", node + "-1");
  }

  /** Returns the documents that exist before the first write. */
  static Snapshot initial(List<String> nodes) {
    Map<String, JsonNode> shared = new HashMap<>();
    shared.put(COUNTERS, Json.node("_id", COUNTERS));
    LISTS.forEach(
        id -> shared.put(id, Json.node("_id", id, "list", Json.MAPPER.createArrayNode())));
    Map<String, JsonNode> bank = new HashMap<>();
    Stream.concat(
            SHARED_ACCOUNTS.stream(), nodes.stream().flatMap(node -> accountsOf(node).stream()))
        .forEach(id -> bank.put(id, Json.node("_id", id, "balance", 0)));
    return new Snapshot(Map.of(ITEMS, new HashMap<>(), SHARED, shared, BANK, bank));
  }

  static Snapshot read(ClusterNode node) {
    return new Snapshot(COLLECTIONS.stream().collect(Collectors.toMap(name -> name, node::find)));
  }

  Map<String, JsonNode> collection(String name) {
    return collections.get(name);
  }

  List<JsonNode> documents() {
    return collections.values().stream().flatMap(documents -> documents.values().stream()).toList();
  }

  /** Returns the number of each write in a document, as often as the write has taken effect. */
  static List<Integer> writeNumbers(JsonNode document) {
    List<Integer> numbers = new ArrayList<>();
    if (document.path("_id").isNumber()) {
      numbers.add(document.path("_id").asInt());
    }
    document.path("list").forEach(element -> numbers.add(element.asInt()));
    for (Map.Entry<String, JsonNode> field : document.properties()) {
      if (field.getKey().startsWith("c")) {
        int number = Integer.parseInt(field.getKey().substring(1)) * Write.DIGITS_PER_COUNTER;
        for (long digits = field.getValue().asLong(); digits != 0; digits >>>= 2) {
          numbers.addAll(Collections.nCopies((int) (digits & 3), number++));
        }
      }
    }
    return numbers;
  }
}
