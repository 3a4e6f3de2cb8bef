package dev.pleach.node.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import java.util.List;
import java.util.Random;

/**
 * One write of a client. Every kind except a deletion stores its number, so that a {@link Snapshot}
 * shows how often the write has taken effect.
 *
 * @param targets the id of the deleted item or of the updated document, or the ids of the payer and
 *     the payee
 */
record Write(int number, Kind kind, String node, List<String> targets) {
  /** The number of writes that share a counter. Each write increments its own digit in base 4. */
  static final int DIGITS_PER_COUNTER = 25;

  private static final int[] ATTACHMENT_BYTES = {100, 5_000, 70_000, 300_000};

  enum Kind {
    INSERT,
    ATTACH,
    INCREMENT,
    APPEND,
    TRANSFER,
    DELETE
  }

  String id() {
    return String.valueOf(number);
  }

  ObjectNode item() {
    return Json.node("_id", number, "text", "item " + number);
  }

  byte[] attachment() {
    byte[] content = new byte[ATTACHMENT_BYTES[number % ATTACHMENT_BYTES.length]];
    new Random(number).nextBytes(content);
    return content;
  }

  /** Returns the argument of {@code $inc} that increments the digit of this write. */
  ObjectNode increment() {
    return Json.node("c" + number / DIGITS_PER_COUNTER, 1L << (2 * (number % DIGITS_PER_COUNTER)));
  }

  /** Returns the change of an account's balance by this transfer. */
  long amountFor(String account) {
    return account.equals(targets.get(0)) ? -number - 1L : number + 1L;
  }

  /** Sends this write, and returns false if the node reports that nothing has changed. */
  boolean sendTo(ClusterNode target) {
    return switch (kind) {
      case INSERT -> insert(target, item());
      case ATTACH -> insert(target, item().set("file", target.upload(attachment())));
      case INCREMENT -> update(target, Json.node("$inc", increment()));
      case APPEND -> update(target, Json.node("$push", Json.node("list", number)));
      case TRANSFER -> transfer(target);
      case DELETE -> delete(target);
    };
  }

  private static boolean insert(ClusterNode target, JsonNode item) {
    target.insert(Snapshot.ITEMS, item);
    return true;
  }

  private boolean update(ClusterNode target, JsonNode update) {
    JsonNode filter = Json.node("_id", targets.get(0));
    JsonNode result =
        target.call(
            "doc/update", "collection", Snapshot.SHARED, "filter", filter, "update", update);
    return result.required("modifiedCount").asInt() == 1;
  }

  private boolean delete(ClusterNode target) {
    JsonNode filter = Json.node("_id", Integer.parseInt(targets.get(0)));
    JsonNode result = target.call("doc/delete", "collection", Snapshot.ITEMS, "filter", filter);
    return result.required("deletedCount").asInt() == 1;
  }

  private boolean transfer(ClusterNode target) {
    ArrayNode operations = Json.MAPPER.createArrayNode();
    for (String account : targets) {
      JsonNode update = Json.node("$inc", increment().put("balance", amountFor(account)));
      operations.add(
          Json.node("updateOne", Json.node("filter", Json.node("_id", account), "update", update)));
    }
    operations.add(Json.node("insertOne", Json.node("document", item())));
    JsonNode result =
        target.call(
            "doc/bulk-write",
            "collection",
            Snapshot.BANK,
            "atomic",
            true,
            "operations",
            operations);
    return result.required("modifiedCount").asInt() == targets.size();
  }
}
