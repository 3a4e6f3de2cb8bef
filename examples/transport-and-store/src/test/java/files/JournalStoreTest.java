package files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link JournalStore} with the contract suite for stores, and with truncated and corrupt
 * journals.
 */
class JournalStoreTest extends StoreTck {
  @Override
  protected Store open(Path place) {
    return JournalStore.in(place);
  }

  private static void put(Store store, String name) {
    store.commit(Batch.ofStates(List.of(StateRecord.put(name, new byte[] {1, 2, 3}))));
  }

  @Test
  void open_lastRecordTruncated_keepsEarlierRecords(@TempDir Path folder) throws IOException {
    Path journal = folder.resolve("journal");
    try (Store store = JournalStore.in(folder)) {
      put(store, "first");
    }
    int first = (int) Files.size(journal);
    try (Store store = JournalStore.in(folder)) {
      put(store, "second");
    }
    byte[] intact = Files.readAllBytes(journal);
    for (int length = first; length < intact.length; length++) {
      Files.write(journal, Arrays.copyOf(intact, length));
      try (Store store = JournalStore.in(folder)) {
        assertThat(store.states().get("first")).isPresent();
        assertThat(store.states().get("second")).isEmpty();
        put(store, "third");
      }
      try (Store store = JournalStore.in(folder)) {
        assertThat(store.states().get("third")).isPresent();
      }
    }
  }

  @Test
  void open_earlierRecordCorrupt_failsWithoutTruncating(@TempDir Path folder) throws IOException {
    Path journal = folder.resolve("journal");
    try (Store store = JournalStore.in(folder)) {
      put(store, "first");
      put(store, "second");
    }
    byte[] intact = Files.readAllBytes(journal);
    for (int offset = 0; offset < intact.length / 2; offset++) {
      byte[] corrupt = intact.clone();
      corrupt[offset] ^= 1;
      Files.write(journal, corrupt);
      assertThatThrownBy(() -> JournalStore.in(folder))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("corrupt at byte 0");
      assertThat(Files.readAllBytes(journal)).isEqualTo(corrupt);
    }
  }

  @Test
  void commit_journalDeleted_throws(@TempDir Path folder) throws IOException {
    try (Store store = JournalStore.in(folder)) {
      Files.delete(folder.resolve("journal"));
      assertThatThrownBy(() -> put(store, "first")).hasMessageContaining("deleted");
    }
  }
}
