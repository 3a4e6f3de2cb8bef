package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Syncs devices of earlier builds through a host that advertises its scopes only on request. */
@Tag("integration")
@Tag("long")
class EarlierBuildHostTest {
  private static final Document FIRST = Document.of("_id", "first");
  private static final Document SECOND = Document.of("_id", "second");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(value = Build.class, names = "CURRENT", mode = EnumSource.Mode.EXCLUDE)
  void sync_hostHasManyPrivateDatabases_carriesWritesInBothDirections(Build build)
      throws IOException {
    try (PeerProcess host = new PeerProcess(Build.CURRENT, folder.resolve("host"));
        PeerProcess owner = new PeerProcess(build, folder.resolve("owner"));
        PeerProcess guest = new PeerProcess(build, folder.resolve("guest"))) {
      host.request("createOthers", "70");
      owner.createDatabase(true);
      owner.insert(List.of(FIRST));
      owner.request("hostAt", host.request("host"));
      String invite = owner.invite();
      assertThat(owner.sync()).startsWith("COMPLETE");
      owner.setOnline(false);

      guest.join(invite);
      guest.awaitDocuments(List.of(FIRST));
      assertThat(guest.request("insertAndAwaitPeer", SECOND.toJson())).isEqualTo("true");
      guest.setOnline(false);

      owner.setOnline(true);
      owner.awaitDocuments(List.of(FIRST, SECOND));
    }
  }
}
