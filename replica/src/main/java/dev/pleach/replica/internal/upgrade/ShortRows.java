package dev.pleach.replica.internal.upgrade;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the missing last fields to the rows of the tables {@code time} and {@code doc}. */
final class ShortRows {
  private static final Logger LOG = LoggerFactory.getLogger(ShortRows.class);
  private static final String COMMIT_SEQUENCE = StoreSchema.Tables.COMMIT_SEQUENCE;
  private static final String DOCUMENTS = StoreSchema.Tables.DOCUMENTS;

  /** The length of a row of {@code doc} without the number of its last change. */
  private static final int SHORT_ENTRY_BYTES = 32 + 1 + 32 + 3 * Long.BYTES;

  private ShortRows() {}

  static void convert(UpgradeStore store) {
    for (String table : List.of(COMMIT_SEQUENCE, DOCUMENTS)) {
      try {
        store.forEachRow(
            table,
            new byte[0],
            (key, value) -> {
              byte[] padded = pad(table, value);
              if (padded.length != value.length) {
                store.write(IndexRow.put(table, key, padded));
              }
            });
      } catch (CorruptDataException e) {
        // The store must open, so that the intact documents can be exported.
        LOG.warn("the table '{}' cannot be read to its end: {}", table, e.getMessage());
      }
    }
  }

  /** Returns the value of a row in the current layout. */
  private static byte[] pad(String table, byte[] value) {
    if (table.equals(DOCUMENTS) && value.length == SHORT_ENTRY_BYTES) {
      return Arrays.copyOf(value, SHORT_ENTRY_BYTES + Long.BYTES); // 0 is an unknown last change.
    }
    if (table.equals(COMMIT_SEQUENCE)
        && (value.length == Long.BYTES || value.length == 2 * Long.BYTES)) {
      // A missing field belongs to a table that the last commit has not maintained. That table is
      // therefore valid only from the current commit on.
      ByteBuffer padded = ByteBuffer.allocate(3 * Long.BYTES).put(value);
      while (padded.hasRemaining()) {
        padded.putLong(padded.getLong(0));
      }
      return padded.array();
    }
    return value;
  }

  /** Presents the documents of a store of an earlier format in the current layout, for reading. */
  record PaddedStore(Store inner) implements ForwardingStore {
    @Override
    public IndexStore indexes() {
      IndexStore stored = inner.indexes();
      return new IndexStore() {
        @Override
        public Optional<byte[]> get(String table, byte[] key) {
          return stored.get(table, key).map(value -> pad(table, value));
        }

        @Override
        public void scan(
            String table,
            byte[] prefix,
            byte[] from,
            BiPredicate<? super byte[], ? super byte[]> visitor) {
          stored.scan(table, prefix, from, (key, value) -> visitor.test(key, pad(table, value)));
        }
      };
    }

    @Override
    public StateStore states() {
      StateStore stored = inner.states();
      return new StateStore() {
        @Override
        public Optional<byte[]> get(String name) {
          return name.equals(StoreSchema.Records.HAS_STUBS)
              ? stored.get(name).or(() -> stored.get(StoreUpgrade.FORMER_STUB_RECORD))
              : stored.get(name);
        }

        @Override
        public void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
          stored.forEach(prefix, visitor);
        }
      };
    }
  }
}
