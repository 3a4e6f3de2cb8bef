package dev.pleach.docdb.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a node subscribes to one topic per database, regardless of the contents of the
 * database, up to a limit.
 */
class DatabaseTopicsTest {
  private final Set<Topic> topics = ConcurrentHashMap.newKeySet();
  private final KeyStore keys = InMemKeyStore.create();
  private final Transport delegate = InMemNetwork.create().transport(keys.peerKey());
  private final Pleach pleach =
      Pleach.open(
          PleachOptions.builder(InMemStore.create(), keys)
              .transport(topicRecordingTransport())
              .build());

  private Transport topicRecordingTransport() {
    Broadcaster recordingBroadcaster =
        new Broadcaster() {
          @Override
          public Subscription subscribe(Topic topic, Listener listener) {
            topics.add(topic);
            return () -> topics.remove(topic);
          }

          @Override
          public void publish(Topic topic, byte[] message) {}
        };
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, arguments) ->
                method.getName().equals("broadcaster")
                    ? Optional.of(recordingBroadcaster)
                    : method.invoke(delegate, arguments));
  }

  @AfterEach
  void close() {
    pleach.close();
  }

  /**
   * Returns the number of subscribed topics. First waits for a call on the engine thread, so that
   * all earlier tasks have finished.
   */
  private int topicCount() {
    pleach.replica().status().toCompletableFuture().join();
    return topics.size();
  }

  @Test
  void collectionsAndDocuments_needNoTopicsOfTheirOwn() {
    Database database = ApiBridge.createDatabase(pleach);
    for (int i = 0; i < 70; i++) {
      database.createCollection("c" + i).insertOne(Document.of("_id", i));
    }
    assertThat(topicCount()).isEqualTo(1);
    pleach.leaveDatabase(database.id(), UnsentChanges.DISCARD);
    assertThat(topicCount()).isZero();
  }

  @Test
  void manyDatabases_haveABoundedNumberOfTopics() {
    for (int i = 0; i < 70; i++) {
      ApiBridge.createDatabase(pleach);
    }
    assertThat(topicCount()).isEqualTo(64);
  }
}
