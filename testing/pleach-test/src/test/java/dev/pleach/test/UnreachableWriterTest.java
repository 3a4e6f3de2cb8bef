package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.replica.SyncResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests a storage that cannot provide the logs of one device, as happens in IPFS. */
class UnreachableWriterTest {
  private static final String ADDRESS = "ipfs:";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @AutoClose private final TestNetwork network = TestNetwork.of(1);
  private final SharedFolder storage = new SharedFolder(ADDRESS);
  private Map<String, String> unreachable = Map.of();

  private TestDevice device(String name) {
    TestDevice device = network.device(name, options -> options.storages(_ -> open()));
    network.disconnectAll();
    return device.onStart(pleach -> pleach.syncThrough(ADDRESS));
  }

  private RemoteStorage open() {
    RemoteStorage opened = storage.open(() -> true, () -> {});
    Object names =
        Proxy.newProxyInstance(
            NameSystem.class.getClassLoader(),
            new Class<?>[] {NameSystem.class},
            (_, method, arguments) ->
                method.getName().equals("unreachableWriters")
                    ? unreachable
                    : method.invoke(opened.names(), arguments));
    return new RemoteStorage(ADDRESS, opened.contents(), (NameSystem) names);
  }

  @Test
  void sync_writerIsUnreachable_isPartialAndLoadingUntilTheWriterReturns() {
    TestDevice ann = device("ann");
    Database notes = ann.pleach().publicDatabase("notes");
    notes.createCollection("notes").insertOne(Document.of("_id", 1));
    assertThat(ann.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);

    unreachable = Map.of("k51carol", "start that device");
    TestDevice bob = device("bob");
    Database joined = bob.pleach().joinDatabase(notes.id());
    SyncResult result = bob.pleach().sync(TIMEOUT);

    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(result.unreachable().get(ADDRESS)).contains("k51carol", "start that device");
    assertThat(joined.collection("notes").countDocuments()).isOne();
    assertThat(joined.syncState().isLoading()).isTrue();
    assertThat(joined.syncState().isCurrent()).isFalse();

    unreachable = Map.of();
    assertThat(bob.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(joined.syncState().isLoading()).isFalse();
  }
}
