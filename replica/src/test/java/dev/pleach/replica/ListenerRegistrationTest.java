package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.ReplicaListener;
import java.io.File;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that no class implements a listener interface without being registered. */
class ListenerRegistrationTest {
  /** The classes whose listeners are registered by a later call, such as a watch or an export. */
  private static final Set<String> REGISTERED_ON_DEMAND =
      Set.of(
          "AttachmentGc",
          "ChunkSets",
          "EvictionScheduler",
          "RevokedWriteReporter",
          "ScopeCommitNotifier",
          "SnapshotReader",
          "StorageReceipts",
          "StorageWorker",
          "SyncRun",
          "SyncStates");

  @Test
  void open_registersEveryListenerClass() throws Exception {
    Replica replica =
        Replica.open(
            new ReplicaPorts(
                InMemStore.create(),
                InMemKeyStore.create(SystemPorts.entropy()),
                new IdleScheduler(),
                () -> 0,
                () -> 0,
                SystemPorts.entropy(),
                List.of()),
            ReplicaOptions.defaults());
    Field listeners = ReplicaEvents.class.getDeclaredField("listeners");
    listeners.setAccessible(true);

    Set<Class<?>> unregistered = findListenerClasses();
    for (Object listener : (List<?>) listeners.get(replica.engine.events())) {
      unregistered.remove(listener.getClass());
    }

    assertThat(unregistered.stream().map(type -> type.getNestHost().getSimpleName()))
        .hasSameElementsAs(REGISTERED_ON_DEMAND);
  }

  private static Set<Class<?>> findListenerClasses() throws Exception {
    Path root = Path.of(Replica.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Set<Class<?>> found = new HashSet<>();
    try (Stream<Path> files = Files.walk(root.resolve("dev/pleach/replica"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String name =
            root.relativize(file).toString().replace(".class", "").replace(File.separatorChar, '.');
        Class<?> type = Class.forName(name, false, Replica.class.getClassLoader());
        if (!type.isInterface() && ReplicaListener.class.isAssignableFrom(type)) {
          found.add(type);
        }
      }
    }
    return found;
  }

  private static final class IdleScheduler implements Scheduler {
    @Override
    public void run(Runnable task) {}

    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return () -> {};
    }
  }
}
