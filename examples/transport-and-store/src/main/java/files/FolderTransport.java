package files;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.JoinableThreads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A transport over a folder that processes on one machine share. Frames are files, which the
 * receiver deletes ({@link FolderConnection}). Anyone who can write to the folder can break
 * connections, but cannot impersonate a peer without that peer's key.
 *
 * <p>Each running peer locks the file {@code PEER.here} in the folder. A connection is a subfolder
 * named after both peers. If two peers dial each other at the same time, only one succeeds in
 * moving its subfolder to that name. The connection ends when either peer moves the subfolder away.
 * All callbacks run on one thread, which polls the folder every {@value #POLL_MILLIS} ms.
 *
 * <p>Peers in the same process can also connect, but other processes may then consider them
 * stopped. On many systems, a process loses its own lock when it tests that lock.
 */
public final class FolderTransport implements Transport {
  private static final System.Logger LOG = System.getLogger(FolderTransport.class.getName());
  private static final int POLL_MILLIS = 5;
  private static final int POLLS_PER_LIVENESS_CHECK = 200;
  private static final int CLOSE_SECONDS_MAX = 5;

  private final Path folder;
  private final SigningKey key;
  private final PeerId self;
  private final JoinableThreads threads = new JoinableThreads("folder-transport");
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(threads);

  /** Accessed only on the transport's thread. */
  private final Map<PeerId, FolderConnection> connections = new HashMap<>();

  private int polls;
  private Optional<FileChannel> lock = Optional.empty();
  private TransportListener listener = connection -> null;

  /**
   * Creates a transport that connects to other peers through the folder. The transport is not
   * started yet.
   */
  public FolderTransport(Path folder, SigningKey key) {
    this.folder = folder.toAbsolutePath().normalize();
    this.key = key;
    this.self = new PeerId(key.publicKey());
  }

  @Override
  public PeerId self() {
    return self;
  }

  @Override
  public synchronized void start(TransportListener transportListener) {
    listener = transportListener;
    try {
      Files.createDirectories(folder);
      lock = lock(self);
      if (lock.isEmpty()) {
        throw new TransportException("peer " + self + " is already running in " + folder);
      }
      for (Path stale : connectionFolders()) {
        Folders.remove(stale); // Left behind by a process that was killed.
      }
    } catch (IOException e) {
      throw new TransportException("cannot use " + folder, e);
    }
    var unused = thread.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Acquires the lock of a peer. Returns empty if the lock is already taken. */
  private Optional<FileChannel> lock(PeerId peer) throws IOException {
    FileChannel file =
        FileChannel.open(
            folder.resolve(peer + ".here"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (file.tryLock() != null) {
        return Optional.of(file);
      }
    } catch (OverlappingFileLockException e) {
      // This process already has the lock.
    }
    file.close();
    return Optional.empty();
  }

  private boolean isRunning(PeerId peer) {
    try {
      Optional<FileChannel> free = lock(peer);
      if (free.isPresent()) {
        free.get().close();
      }
      return free.isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  private List<Path> connectionFolders() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(path -> names(path).contains(self.toString())).toList();
    }
  }

  /** Returns the two peer ids in the name of a connection folder. */
  private static List<String> names(Path path) {
    return List.of(path.getFileName().toString().split("[+]"));
  }

  private Path connectionFolder(PeerId remote) {
    return folder.resolve(self.compareTo(remote) < 0 ? self + "+" + remote : remote + "+" + self);
  }

  @Override
  public synchronized List<PeerAddress> listenAddresses() {
    return lock.isPresent() ? List.of(new PeerAddress(prefix() + self)) : List.of();
  }

  private String prefix() {
    return "/folder" + folder + "/p2p/";
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return address.text().startsWith(prefix());
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    CompletableFuture<PeerId> dial = new CompletableFuture<>();
    try {
      if (!canDial(address)) {
        throw new TransportException(address + " is not in " + folder);
      }
      PeerId remote = PeerId.parse(address.text().substring(prefix().length()));
      thread.execute(() -> dial(remote, address, dial));
    } catch (IllegalArgumentException | RejectedExecutionException | TransportException e) {
      dial.completeExceptionally(new TransportException("cannot dial " + address, e));
    }
    return dial;
  }

  private void dial(PeerId remote, PeerAddress address, CompletableFuture<PeerId> dial) {
    poll(); // Picks up connections that have ended or started since the last poll.
    try {
      if (remote.equals(self) || !isRunning(remote)) {
        throw new TransportException("no other peer is at " + address);
      }
      if (!connections.containsKey(remote)) {
        Folders.create(folder, connectionFolder(remote), self, remote);
        accept(connectionFolder(remote));
      }
      connections.get(remote).completeWhenAuthenticated(dial, address);
    } catch (IOException | TransportException e) {
      dial.completeExceptionally(new TransportException("cannot dial " + address, e));
    }
  }

  private void accept(Path connectionFolder) throws IOException {
    PeerId remote =
        PeerId.parse(
            names(connectionFolder)
                .get(names(connectionFolder).get(0).equals(self.toString()) ? 1 : 0));
    if (!connections.containsKey(remote)) {
      connections.put(remote, new FolderConnection(connectionFolder, key, remote, listener));
    }
  }

  private void poll() {
    try {
      connections.values().removeIf(connection -> !connection.poll());
      for (Path connectionFolder : connectionFolders()) {
        accept(connectionFolder);
      }
    } catch (NoSuchFileException e) {
      // The connection has already ended.
    } catch (IOException | RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot poll " + folder, e);
    }
    if (++polls % POLLS_PER_LIVENESS_CHECK == 0) {
      connections.forEach(
          (remote, connection) -> {
            if (!isRunning(remote)) {
              connection.close("the other process has ended");
            }
          });
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      if (lock.isPresent()) {
        thread.execute(this::closeConnections);
        try {
          lock.get().close();
        } catch (IOException e) {
          LOG.log(System.Logger.Level.WARNING, "cannot unlock " + self, e);
        }
        lock = Optional.empty();
      }
      thread.shutdown();
    }
    threads.join(CLOSE_SECONDS_MAX);
  }

  private void closeConnections() {
    connections.values().forEach(connection -> connection.close("the transport closes"));
    // Reports each end exactly once.
    connections.values().removeIf(connection -> !connection.poll());
  }
}
