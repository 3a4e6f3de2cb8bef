package dev.pleach.verification.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Updates a collection that is larger than the heap. */
@Tag("integration")
@Tag("long")
@Tag("extended")
class LargeUpdateTest {
  private static final int DOCUMENTS = 2_400;
  private static final int BATCH = 50;

  /** Reproduces KF-161, and follows its precaution. */
  @Test
  void updateMany_rowsExceedTheHeap_runsOutOfMemoryAndChangesNothing(@TempDir Path folder)
      throws Exception {
    assertThat(ChildJvm.run(folder, List.of(), "-Xmx128m", Program.class))
        .contains("out of memory", DOCUMENTS + " are read");
  }

  static final class Program {
    private Program() {}

    private static Pleach open() {
      return Pleach.open(Path.of("data"), options -> options.offline());
    }

    private static Collection mails(Pleach pleach) {
      return pleach.privateDatabase("mail").createCollection("mails");
    }

    public static void main(String[] arguments) {
      try (Pleach pleach = open()) {
        Collection mails = mails(pleach);
        for (int first = 0; first < DOCUMENTS; first += BATCH) {
          mails.insertMany(
              IntStream.range(first, first + BATCH)
                  .mapToObj(id -> Document.of("_id", id, "body", "x".repeat(60_000)))
                  .toList());
        }
        for (int first = 0; first < DOCUMENTS; first += BATCH) {
          Filter batch = Filter.and(Filter.gte("_id", first), Filter.lt("_id", first + BATCH));
          mails.updateMany(batch, Update.set("read", true));
        }
        mails.updateMany(Filter.all(), Update.set("read", false));
      } catch (OutOfMemoryError e) {
        System.out.println("out of memory");
      }
      try (Pleach pleach = open()) {
        System.out.println(mails(pleach).countDocuments(Filter.eq("read", true)) + " are read");
      }
    }
  }
}
