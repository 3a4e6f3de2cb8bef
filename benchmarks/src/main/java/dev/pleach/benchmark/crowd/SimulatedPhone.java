package dev.pleach.benchmark.crowd;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SerialScheduler;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WriteResult;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Simulates a phone while its app is open. The phone is a complete {@link Pleach} instance over
 * libp2p that runs on shared threads.
 */
final class SimulatedPhone implements AutoCloseable {
  /** The timeout of every wait. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final Libp2pOptions LIBP2P = Libp2pOptions.defaults().withoutMdns();

  /** The state that a device retains while it is disconnected. */
  record Disk(Store store, KeyStore keys) {
    static Disk empty() {
      return new Disk(InMemStore.create(), InMemKeyStore.create());
    }
  }

  private final Disk disk;
  private final SerialScheduler engineExecutor;
  private final Switch host;
  private final Pleach pleach;
  private final Database database;

  /** Opens the device and its database, which starts to dial the node. */
  SimulatedPhone(
      Disk disk,
      Function<Pleach, Database> database,
      Sockets sockets,
      ScheduledExecutorService threads,
      Consumer<String> faults) {
    this.disk = disk;
    this.engineExecutor = SerialScheduler.over(threads);
    this.host =
        new Switch(
            disk.keys().peerKey(),
            LIBP2P,
            Entropy.system(),
            Ticker.system(),
            faults,
            sockets,
            _ -> false);
    Transport transport =
        new Libp2pTransport(host, LIBP2P, Optional.empty(), Optional.of(Runnable::run));
    this.pleach =
        Pleach.open(
            PleachOptions.builder(disk.store(), disk.keys())
                .scheduler(engineExecutor)
                .transport(transport)
                .build());
    this.database = database.apply(pleach);
  }

  Disk disk() {
    return disk;
  }

  Database database() {
    return database;
  }

  boolean isConnected() {
    return host.connections() > 0;
  }

  void awaitInSync() {
    database.awaitCollection(CrowdData.COLLECTION, TIMEOUT);
    await(pleach.replica().awaitInSync());
  }

  private Collection todos() {
    return database.collection(CrowdData.COLLECTION);
  }

  WriteResult insert(Document document) {
    return todos().insertOne(document);
  }

  /** Waits until the node has acknowledged that a write is stored durably. */
  void awaitAcknowledgement(WriteResult write) {
    if (!database.awaitPeers(write, 1, TIMEOUT)) {
      throw new IllegalStateException("the node has not acknowledged a write within " + TIMEOUT);
    }
  }

  /**
   * Returns a future of the {@link System#nanoTime} at which a document arrives. The caller must
   * cancel the future if it does not complete.
   */
  CompletableFuture<Long> expectDocument(String id) {
    CompletableFuture<Long> arrival = new CompletableFuture<>();
    DocumentId document = todos().documentId(id);
    Subscription watch =
        await(
            pleach
                .replica()
                .subscribe(
                    database.scope(CrowdData.COLLECTION).scopeId(),
                    change -> {
                      if (change.document().equals(document)) {
                        arrival.complete(System.nanoTime());
                      }
                    }));
    Stages.onEnd(arrival, (_, _) -> watch.close());
    return arrival;
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /**
   * Closes the connection first, because a phone that goes offline sends no further messages on its
   * topics.
   */
  @Override
  public void close() {
    host.close();
    pleach.close();
    engineExecutor.close();
  }
}
