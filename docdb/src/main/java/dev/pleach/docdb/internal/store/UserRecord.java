package dev.pleach.docdb.internal.store;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.UserSettings;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import java.util.List;
import java.util.Optional;

/**
 * The stored settings of a hosted user. The value of the state record, which archives contain too,
 * is a DAG-CBOR list: the name, the quota in bytes, the maximum number of databases, and whether
 * the user is blocked. A limit of 0 stands for the default. The second element is not text, so no
 * release mistakes the value for a {@link HostingRecord}.
 */
public record UserRecord(String user, UserSettings settings) {
  public static String nameOf(String user) {
    return StoreSchema.HOSTED_USERS + MetadataRecords.hash(user);
  }

  public StateRecord toState() {
    return StateRecord.put(
        nameOf(user),
        DagCbor.encode(
            Value.of(
                List.of(
                    Value.of(user),
                    Value.of(settings.bytesMax().orElse(0)),
                    Value.of(settings.databasesMax().orElse(0)),
                    Value.of(settings.isBlocked())))));
  }

  /**
   * Decodes a state record of the store.
   *
   * @throws CorruptDataException if the value is no such record
   */
  public static UserRecord decode(String name, byte[] value) {
    return decode(value)
        .orElseThrow(() -> new CorruptDataException("state record " + name + " is corrupt"));
  }

  /** Returns empty for bytes that are no such record. */
  public static Optional<UserRecord> decode(byte[] value) {
    if (DagCbor.decode(value, StateRecord.VALUE_BYTES_MAX).value().orElse(Value.NULL)
            instanceof Value.ListValue list
        && list.values().size() >= 4
        && list.values().get(0) instanceof Value.Text user
        && list.values().get(1) instanceof Value.Int bytes
        && list.values().get(2) instanceof Value.Int databases
        && list.values().get(3) instanceof Value.Bool isBlocked) {
      UserSettings settings = UserSettings.DEFAULT.withBlocked(isBlocked.value());
      if (bytes.big().longValue() > 0) {
        settings = settings.withBytesMax(bytes.big().longValue());
      }
      if (databases.big().intValue() > 0) {
        settings = settings.withDatabasesMax(databases.big().intValue());
      }
      return Optional.of(new UserRecord(user.value(), settings));
    }
    return Optional.empty();
  }
}
