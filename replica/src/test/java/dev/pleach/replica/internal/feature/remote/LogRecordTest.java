package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.replica.Histories;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the sizes of records, which are all that some sync tools compare. */
class LogRecordTest {
  @Test
  void toBytes_consecutiveRecordsWithVaryingFields_allDifferInSize() {
    SigningKey key = Histories.key(1);
    Random random = new Random(1);
    List<Integer> sizes = new ArrayList<>();
    for (long number = 100; number < 356; number++) {
      LogRecord record =
          new LogRecord(
              LogPage.EMPTY,
              key.publicKey(),
              "00".repeat(16),
              number,
              Map.of("11".repeat(16), 1L << random.nextInt(60)),
              random.nextBoolean() ? Set.of() : Set.of(Digest.sha256(new byte[0])),
              Set.of(),
              ReadRequest.NONE);
      byte[] bytes = record.toBytes(key, "folder");
      assertThat(LogRecord.read(bytes, "folder")).isEqualTo(record);
      sizes.add(bytes.length);
    }

    assertThat(sizes).doesNotHaveDuplicates().allMatch(size -> size < 600);
  }
}
