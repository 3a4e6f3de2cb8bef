package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.StateRecord;
import java.util.List;
import java.util.Optional;

/**
 * The stored state of a hosted database. The value of the state record, which archives contain too,
 * is a DAG-CBOR list of the components, with the address of the database.
 *
 * @param bytes the size that counts for the quota, without the attachments of a private database
 * @param isDeletable whether the user may delete the database; absent in early archives
 * @param belongsToOperator true if this node had joined the database before the user's request;
 *     absent in early archives. Such a database only uses the user's quota.
 */
public record HostingRecord(
    DatabaseId database, String user, long bytes, boolean isDeletable, boolean belongsToOperator) {
  public static String nameOf(DatabaseId database) {
    return StoreSchema.HOSTED_DATABASES + MetadataRecords.hash(database);
  }

  public StateRecord toState() {
    return StateRecord.put(
        nameOf(database),
        DagCbor.encode(
            Value.of(
                List.of(
                    Value.of(database.address()),
                    Value.of(user),
                    Value.of(bytes),
                    Value.of(isDeletable),
                    Value.of(belongsToOperator)))));
  }

  /** Returns empty for bytes that are no such record. */
  public static Optional<HostingRecord> decode(byte[] value) {
    List<Value> items =
        DagCbor.decode(value, StateRecord.VALUE_BYTES_MAX).value().orElse(Value.NULL)
                instanceof Value.ListValue list
            ? list.values()
            : List.of();
    try {
      return items.size() >= 3
              && items.get(0) instanceof Value.Text address
              && items.get(1) instanceof Value.Text user
              && items.get(2) instanceof Value.Int bytes
          ? Optional.of(
              new HostingRecord(
                  DatabaseId.parse(address.value()),
                  user.value(),
                  bytes.big().longValue(),
                  items.size() > 3 && items.get(3).equals(Value.of(true)),
                  items.size() > 4 && items.get(4).equals(Value.of(true))))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
