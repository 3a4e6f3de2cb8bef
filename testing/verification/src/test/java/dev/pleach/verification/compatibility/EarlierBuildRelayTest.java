package dev.pleach.verification.compatibility;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the earlier build joins with an invite that contains a relay token. */
@Tag("long")
@Tag("integration")
class EarlierBuildRelayTest {
  private static final String TOKEN = "0123456789abcdef0123";

  @Test
  void earlierBuild_inviteWithRelayToken_syncsThroughTheRestrictedRelay(@TempDir Path folder)
      throws IOException {
    Libp2pOptions libp2p =
        Libp2pOptions.defaults()
            .asRelay()
            .withRelayTokens(TOKEN)
            .withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    try (PeerProcess earlier = new PeerProcess(Build.EARLIER, folder.resolve("earlier"));
        Pleach relay =
            Pleach.open(
                folder.resolve("relay"),
                options -> options.transport(key -> Libp2pTransports.create(key, libp2p)));
        Pleach current = Pleach.open(folder.resolve("current"), options -> options.listen())) {
      current.setRelay(relay.replica().listenAddresses().get(0) + "/relay-token/" + TOKEN);
      Database database = current.createDatabase();
      Document note = Document.of("_id", "hedge");
      database.createCollection("items").insertOne(note);

      earlier.join(database.invite().link());

      earlier.awaitDocuments(List.of(note));
    }
  }
}
