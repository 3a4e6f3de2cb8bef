package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.SmallDisk;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EraseOnFullDiskTest {
  private static final int ERASED = 64;
  private static final int BATCH_SIZE = 125;

  @TempDir private Path disk;
  private final Random random = new Random(1);

  private Document photo(int id) {
    byte[] bytes = new byte[20_000];
    random.nextBytes(bytes);
    return Document.of("_id", id, "bytes", bytes);
  }

  @Test
  void erase_onFullDisk_makesSpaceForNewWrites() throws InterruptedException {
    assumeTrue(SmallDisk.mount(disk, "10m"), SmallDisk.SKIP_REASON);
    try {
      int count;
      try (Pleach pleach = Pleach.open(disk, PleachOptions.Builder::offline)) {
        Collection photos = pleach.publicDatabase("album").createCollection("photos");
        assertThatThrownBy(
                () -> IntStream.range(0, 1_000).forEach(id -> photos.insertOne(photo(id))))
            .hasMessageContaining("is full");
        takeRemainingSpace();
        count = (int) photos.countDocuments();

        assertThat(photos.erase(Filter.lt("_id", ERASED))).isEqualTo(ERASED);
        IntStream.range(0, ERASED / 2).forEach(id -> photos.insertOne(photo(count + id)));
      }
      try (Pleach pleach = Pleach.open(disk, PleachOptions.Builder::offline)) {
        assertThat(pleach.publicDatabase("album").collection("photos").countDocuments())
            .isEqualTo(count - ERASED / 2);
      }
    } finally {
      assertThat(SmallDisk.unmount(disk)).isTrue();
    }
  }

  /**
   * A batch adds about 5 MB, so two batches fit. The third batch fits into the write-ahead log, but
   * not twice.
   */
  @Test
  void erase_afterImportHasFilledTheDisk_makesSpaceForNewWrites() throws InterruptedException {
    assumeTrue(SmallDisk.mount(disk, "19m"), SmallDisk.SKIP_REASON);
    try (Pleach pleach = Pleach.open(disk, PleachOptions.Builder::offline)) {
      Collection photos = pleach.publicDatabase("album").createCollection("photos");
      assertThatThrownBy(() -> IntStream.range(0, 10).forEach(i -> photos.insertMany(batch(i))))
          .hasMessageContaining("is full");

      assertThat(photos.erase(Filter.lt("_id", ERASED))).isEqualTo(ERASED);
      photos.insertOne(photo(-1));
      assertThat(photos.countDocuments()).isEqualTo(2 * BATCH_SIZE - ERASED + 1);
    } finally {
      assertThat(SmallDisk.unmount(disk)).isTrue();
    }
  }

  private List<Document> batch(int number) {
    return IntStream.range(0, BATCH_SIZE).mapToObj(i -> photo(number * BATCH_SIZE + i)).toList();
  }

  private void takeRemainingSpace() {
    assertThatThrownBy(() -> Files.write(disk.resolve("video"), new byte[10 << 20]))
        .isInstanceOf(IOException.class);
  }
}
