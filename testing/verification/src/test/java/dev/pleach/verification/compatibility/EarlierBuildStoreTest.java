package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the earlier build never writes to a store of the current format. */
@Tag("integration")
@Tag("long")
class EarlierBuildStoreTest {
  @TempDir private Path folder;

  private List<Document> notes() {
    try (Pleach pleach = StoreProgram.open(folder)) {
      return pleach.privateDatabase("diary").collection("notes").find().toList();
    }
  }

  @Test
  void open_afterTheUpgrade_isRefusedByTheEarlierBuild() throws IOException {
    try (PeerProcess old = new PeerProcess(Build.EARLIER, StoreProgram.class, folder.toString())) {
      assertThat(old.request("before")).isEqualTo("inserted");
      assertThat(notes()).containsExactly(Document.of("_id", "before"));

      assertThat(old.request("after")).contains("format 8 (this store needs a later release)");
    }
    assertThat(notes()).containsExactly(Document.of("_id", "before"));
  }
}
