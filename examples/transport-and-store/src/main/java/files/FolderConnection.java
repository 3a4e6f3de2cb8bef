package files;

import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One end of a connection over a shared folder. Each frame is a file, numbered from 0 in each
 * direction. The receiver deletes a file once its frame is consumed, so the sender can see which
 * frames are still in flight.
 *
 * <p>File 0 is a challenge of 32 random bytes. File 1 is the response to the other end's challenge:
 * a signature over that challenge and both peer ids. The connection is reported only after this
 * handshake.
 */
final class FolderConnection implements Connection {
  private static final int FRAME_BYTES_MAX = 65_536;
  private static final int CHALLENGE_BYTES = 32;
  private static final int HANDSHAKE_POLLS_MAX = 2_000;
  private static final int FRAMES_PER_POLL_MAX = 64; // Lets other connections run too.

  /**
   * The overhead that is counted for each file, so that the number of short frames is also bounded.
   */
  private static final int FILE_OVERHEAD_BYTES = 512;

  private static final int WINDOW_BYTES = 1 << 20;
  private static final int UNDER_WAY_BYTES_MAX = 8 << 20;

  private record FrameFile(Path file, int bytes) {}

  private final Path connectionFolder;
  private final Path inboxes;
  private final SigningKey key;
  private final PeerId self;
  private final PeerId remote;
  private final TransportListener transport;
  private final CompletableFuture<PeerId> authenticated = new CompletableFuture<>();
  private final byte[] challenge = new byte[CHALLENGE_BYTES];

  /** Accessed only on the transport's thread. */
  private Optional<ConnectionListener> listener = Optional.empty();

  private long filesRead;
  private int handshakePolls;

  /** This field and the fields below are guarded by {@code this}. */
  private final Queue<FrameFile> sent = new ArrayDeque<>();

  private final Queue<FrameFile> received = new ArrayDeque<>();
  private long filesWritten;
  private int underWayBytes;
  private int consumedBytes;
  private boolean isBlocked;
  private Optional<String> closeReason = Optional.empty();

  FolderConnection(
      Path connectionFolder, SigningKey key, PeerId remote, TransportListener transport)
      throws IOException {
    this.connectionFolder = connectionFolder;
    this.key = key;
    this.self = new PeerId(key.publicKey());
    this.remote = remote;
    this.transport = transport;
    try (Stream<Path> entries = Files.list(connectionFolder)) {
      this.inboxes =
          entries.findFirst().orElseThrow(() -> new IOException(connectionFolder + " is empty"));
    }
    new SecureRandom().nextBytes(challenge);
    write(challenge);
  }

  private synchronized void write(byte[] bytes) throws IOException {
    Path inbox = inboxes.resolve(remote.toString());
    Path file = inbox.resolve(Long.toString(filesWritten));
    Path part = inbox.resolve("part");
    Files.write(part, bytes);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    filesWritten++;
    sent.add(new FrameFile(file, bytes.length + FILE_OVERHEAD_BYTES));
    underWayBytes += bytes.length + FILE_OVERHEAD_BYTES;
  }

  void completeWhenAuthenticated(CompletableFuture<PeerId> dial, PeerAddress address) {
    authenticated.whenComplete(
        (peer, failure) -> {
          if (failure == null) {
            dial.complete(peer);
          } else {
            dial.completeExceptionally(new TransportException("cannot dial " + address, failure));
          }
        });
  }

  /**
   * Reads the frames that have arrived and passes them to the listener. Returns false once the
   * connection has ended.
   */
  boolean poll() {
    try {
      for (int i = 0; i < FRAMES_PER_POLL_MAX && !hasEnded() && Files.exists(nextFile()); i++) {
        receive(nextFile(), Files.readAllBytes(nextFile()));
        filesRead++;
      }
      if (isWritableAgain()) {
        listener.ifPresent(ConnectionListener::writable);
      }
      if (!Files.exists(inboxes)) {
        close("the other end has closed");
      } else if (listener.isEmpty() && ++handshakePolls > HANDSHAKE_POLLS_MAX) {
        close("the other end does not answer");
      }
    } catch (IOException | RuntimeException e) {
      close("failed: " + e);
    }
    boolean ended = hasEnded();
    if (ended) {
      authenticated.completeExceptionally(new TransportException(reason()));
      listener.ifPresent(receiver -> receiver.closed(reason()));
    }
    return !ended;
  }

  private Path nextFile() {
    return inboxes.resolve(self.toString()).resolve(Long.toString(filesRead));
  }

  private void receive(Path file, byte[] bytes) throws IOException {
    if (filesRead == 0) {
      write(key.sign(claim(bytes, self, remote)).bytes());
      Files.delete(file);
    } else if (filesRead == 1) {
      if (!remote.key().verifies(claim(challenge, remote, self), Signature.of(bytes))) {
        throw new IOException(remote + " has not proven its key");
      }
      Files.delete(file);
      listener = Optional.of(transport.connected(this));
      authenticated.complete(remote);
    } else {
      synchronized (this) {
        received.add(new FrameFile(file, bytes.length));
      }
      listener.ifPresent(receiver -> receiver.frame(bytes));
    }
  }

  private static byte[] claim(byte[] challenge, PeerId signer, PeerId verifier) {
    ByteArrayOutputStream claim = new ByteArrayOutputStream();
    claim.writeBytes(challenge);
    claim.writeBytes(signer.multihash());
    claim.writeBytes(verifier.multihash());
    return claim.toByteArray();
  }

  private synchronized boolean isWritableAgain() {
    while (!sent.isEmpty() && !Files.exists(sent.element().file())) {
      underWayBytes -= sent.remove().bytes();
    }
    boolean isWritable = isBlocked && underWayBytes <= WINDOW_BYTES;
    isBlocked &= !isWritable;
    return isWritable;
  }

  private synchronized boolean hasEnded() {
    return closeReason.isPresent();
  }

  private synchronized String reason() {
    return closeReason.orElse("");
  }

  @Override
  public PeerId remote() {
    return remote;
  }

  @Override
  public boolean isDialler() {
    return inboxes.getFileName().toString().startsWith(self + ".");
  }

  @Override
  public int frameBytesMax() {
    return FRAME_BYTES_MAX;
  }

  @Override
  public synchronized boolean send(byte[] frame) {
    if (frame.length == 0 || frame.length > FRAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a frame has 1 to " + FRAME_BYTES_MAX + " bytes, got " + frame.length);
    }
    if (hasEnded()) {
      return false;
    }
    try {
      write(frame);
    } catch (IOException e) {
      close("cannot write: " + e);
    }
    isBlocked |= underWayBytes > WINDOW_BYTES;
    if (underWayBytes > UNDER_WAY_BYTES_MAX) {
      close("the other end does not read, and we go on sending");
    }
    return !isBlocked;
  }

  @Override
  public synchronized void consumed(int frameBytes) {
    consumedBytes += frameBytes;
    try {
      while (!received.isEmpty() && consumedBytes >= received.element().bytes()) {
        consumedBytes -= received.element().bytes();
        Files.deleteIfExists(received.remove().file());
      }
    } catch (IOException e) {
      close("cannot delete: " + e);
    }
  }

  @Override
  public synchronized void close(String reason) {
    if (closeReason.isPresent()) {
      return;
    }
    closeReason = Optional.of(reason);
    try {
      if (Files.exists(inboxes)) {
        Folders.remove(connectionFolder);
      }
    } catch (IOException e) {
      // The other end has already removed the folder.
    }
  }
}
