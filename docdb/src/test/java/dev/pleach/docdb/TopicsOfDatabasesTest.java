package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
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
class TopicsOfDatabasesTest {
  private final Set<Topic> topics = ConcurrentHashMap.newKeySet();
  private final KeyStore keys = InMemKeyStore.create();
  private final Transport real = InMemNetwork.create().transport(keys.peerKey());
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), keys).transport(counted()).build());

  private Transport counted() {
    Broadcaster messages =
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
                    ? Optional.of(messages)
                    : method.invoke(real, arguments));
  }

  @AfterEach
  void close() {
    pleach.close();
  }

  /**
   * Returns the number of subscribed topics. First waits for a call on the engine thread, so that
   * all earlier tasks have finished.
   */
  private int topics() {
    pleach.replica().status().toCompletableFuture().join();
    return topics.size();
  }

  @Test
  void collectionsAndDocuments_needNoTopicsOfTheirOwn() {
    Database database = pleach.createDatabase();
    for (int i = 0; i < 70; i++) {
      database.createCollection("c" + i).insertOne(Document.of("_id", i));
    }
    assertThat(topics()).isEqualTo(1);
    pleach.leaveDatabase(database.id());
    assertThat(topics()).isZero();
  }

  @Test
  void manyDatabases_haveABoundedNumberOfTopics() {
    for (int i = 0; i < 70; i++) {
      pleach.createDatabase();
    }
    assertThat(topics()).isEqualTo(64);
  }
}
