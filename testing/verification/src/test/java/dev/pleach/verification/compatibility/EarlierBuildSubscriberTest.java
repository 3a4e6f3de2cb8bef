package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes the role of a subscriber, while the subscriber or its server runs a real earlier build.
 */
@Tag("integration")
@Tag("long")
class EarlierBuildSubscriberTest {
  @TempDir private Path folder;

  @ParameterizedTest(name = "served by {0}")
  @CsvSource({"EARLIER, CURRENT", "CURRENT, EARLIER"})
  void subscriber_writesAndEvicts_afterChangesOfItsRole(Build ofServer, Build ofPhone)
      throws IOException {
    try (PeerProcess server = new PeerProcess(ofServer, folder.resolve("server"));
        PeerProcess phone = new PeerProcess(ofPhone, folder.resolve("phone"))) {
      server.createDatabase(true);
      phone.join(server.invite());
      assertThat(phone.request("subscribe")).isEqualTo("COMPLETE");
      for (String role : List.of("ADMIN", "WRITE", "READ", "WRITE")) {
        server.request("grant", role);
      }
      if (ofServer == Build.CURRENT) {
        server.request("acceptWrites");
      }
      Document mine = Document.of("_id", "a", "mine", true);
      server.insert(List.of(mine, Document.of("_id", "b", "n", 2)));
      phone.awaitDocuments(List.of(mine));

      phone.update("a", Document.of("$set", Document.of("mine", false)));
      (ofPhone == Build.CURRENT ? phone : server)
          .update("b", Document.of("$mul", Document.of("n", 3)));

      server.awaitDocuments(List.of(mine.with("mine", false), Document.of("_id", "b", "n", 6)));
      phone.awaitDocuments(List.of());
    }
  }
}
