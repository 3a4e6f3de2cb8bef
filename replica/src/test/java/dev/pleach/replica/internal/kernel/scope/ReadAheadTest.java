package dev.pleach.replica.internal.kernel.scope;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests that {@link ReadAhead} returns the same ids as the store, with few scans. */
class ReadAheadTest {
  private final TreeSet<DocumentId> ids = new TreeSet<>();
  private final ReadAhead readAhead = new ReadAhead(this::countingRead);
  private int scans;

  private List<DocumentId> countingRead(byte[] from, int size) {
    scans++;
    return read(from, size);
  }

  private List<DocumentId> read(byte[] from, int size) {
    return ids.stream()
        .filter(id -> Arrays.compareUnsigned(id.bytes(), from) >= 0)
        .limit(size)
        .toList();
  }

  private void add(Random random, int count) {
    for (int i = 0; i < count; i++) {
      byte[] id = new byte[32];
      random.nextBytes(id);
      ids.add(DocumentId.of(id));
    }
    readAhead.invalidate();
  }

  @Property(tries = 50)
  void read_inAnyOrder_returnsSameIdsAsStore(@ForAll long seed) {
    Random random = new Random(seed);
    add(random, random.nextInt(300));
    int at = 0;
    for (int i = 0; i < 200; i++) {
      at = random.nextInt(20) == 0 ? random.nextInt(256) : (at + random.nextInt(3)) % 256;
      byte[] from = {(byte) at};
      int size = random.nextInt(5) == 0 ? 1 + random.nextInt(300) : 4;
      assertThat(readAhead.read(from, size)).isEqualTo(read(from, size));
      if (random.nextInt(40) == 0) {
        add(random, 20);
      }
    }
  }

  @Example
  void read_consecutiveIds_startsFewScans() {
    add(new Random(1), 2_000);

    ids.forEach(id -> assertThat(readAhead.read(id.bytes(), 4)).startsWith(id));

    assertThat(scans).isLessThan(20);
  }
}
