package dev.pleach.verification.fuzz;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.car.internal.CarBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.kernel.ingest.FuzzedPeer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Feeds fuzzed bytes to the CAR reader, and to the archive importer of a running replica. */
final class ArchiveDecoders {
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);

  private ArchiveDecoders() {}

  static void car(byte[] data) {
    try (var thread = Executors.newSingleThreadExecutor();
        Replica replica = open(InMemStore.create(), thread)) {
      Decoded<CarReader> opened = CarReader.open(new ByteArrayInputStream(data));
      if (opened.value().isPresent()) {
        Decoded<Optional<CarBlock>> next = opened.orThrow().next();
        while (next.value().flatMap(block -> block).isPresent()) {
          next = opened.orThrow().next();
        }
      }
      var _ = new Archives(replica).take(new ByteArrayInputStream(data), (_, _) -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<byte[]> samples() {
    return List.of(export(InMemStore.create()), export(FuzzedPeer.sampleStore()));
  }

  private static byte[] export(Store store) {
    var content = new Archives.Content(List.of(), Map.of(), _ -> true, Optional.empty(), true);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (var thread = Executors.newSingleThreadExecutor();
        Replica replica = open(store, thread)) {
      var _ = new Archives(replica).write(content, out, (_, _) -> {});
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Replica open(Store store, ExecutorService thread) {
    Scheduler scheduler =
        new Scheduler() {
          @Override
          public void run(Runnable task) {
            thread.execute(task);
          }

          @Override
          public Cancellation runAfter(Duration delay, Runnable task) {
            return () -> {};
          }
        };
    var keys = InMemKeyStore.of(KEY, KEY);
    return Replica.open(
        new ReplicaPorts(
            store, keys, scheduler, () -> 0, () -> 0, new Random(1)::nextBytes, List.of()),
        ReplicaOptions.defaults());
  }
}
