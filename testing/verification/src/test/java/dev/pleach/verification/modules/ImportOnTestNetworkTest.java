package dev.pleach.verification.modules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.files.DocumentFiles;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportOptions;
import dev.pleach.test.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A simulated device has no engine thread, so a call hangs unless it waits through the scheduler.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class ImportOnTestNetworkTest {
  @ParameterizedTest
  @EnumSource
  void importFile_existingDocument_returns(Existing existing, @TempDir Path folder)
      throws IOException {
    try (TestNetwork network = TestNetwork.of(1)) {
      Pleach pleach = network.device("phone").pleach();
      Collection book = pleach.publicDatabase("club").createCollection("book");
      book.insertOne(Document.of("_id", "a", "n", 1));
      Path file =
          Files.writeString(
              folder.resolve("book.jsonl"), "{\"_id\": \"a\", \"n\": 2}\n{\"_id\": \"b\"}");

      DocumentFiles.of(pleach)
          .importFile(file, book, ImportOptions.builder().existing(existing).build());

      assertThat(book.findById("a"))
          .contains(Document.of("_id", "a", "n", existing == Existing.REPLACE ? 2 : 1));
      assertThat(book.findById("b")).isPresent();
    }
  }
}
