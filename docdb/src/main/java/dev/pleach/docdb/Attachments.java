package dev.pleach.docdb;

import dev.pleach.docdb.internal.attachment.AttachmentFetch;
import dev.pleach.docdb.internal.attachment.AttachmentStream;
import dev.pleach.docdb.internal.attachment.AttachmentWriter;
import dev.pleach.docdb.internal.attachment.StoredBytes;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.port.Entropy;
import dev.pleach.replica.ChunkHold;
import dev.pleach.replica.ChunkHold.Purpose;
import dev.pleach.replica.ChunkSets;
import dev.pleach.replica.Replica;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * What is too long for documents: photos, videos, long texts. A document holds an {@link
 * Attachment}, a few bytes that say what it is and where its bytes are; these stay on the device
 * where they were put, until somebody elsewhere reads them.
 *
 * <pre>{@code
 * Attachment photo = pleach.attachments().put(Path.of("hedge.jpg"));
 * todos.updateOne(Filter.eq("_id", "hedge"), Update.set("photo", photo));
 *
 * Attachment seen = todos.findById("hedge").orElseThrow().attachment("photo").orElseThrow();
 * try (InputStream bytes = pleach.attachments().open(seen)) {
 *   Files.copy(bytes, Path.of("seen.jpg"));
 * }
 * }</pre>
 *
 * <p>The bytes go a day after the last document here has ceased to name them; those that were put
 * and never named stay. docs/ATTACHMENTS.md has the rules.
 *
 * <p>Who may read the document can read its attachments, and nobody else: the bytes are encrypted,
 * and their key stands in the document. For any number of threads, but not for the engine's.
 */
public final class Attachments {
  /** Longest attachment, bytes: 64 GiB. */
  public static final long LENGTH_MAX = 1L << 36;

  private static final int MEGABYTE = 1 << 20;

  private final Replica replica;
  private final EngineLane lane;
  private final ChunkSets sets;
  private final Entropy entropy;

  Attachments(Replica replica, EngineLane lane, ChunkSets sets, Entropy entropy) {
    this.replica = replica;
    this.lane = lane;
    this.sets = sets;
    this.entropy = entropy;
  }

  /**
   * Keeps all that a stream has; returns once it is durable. Memory is needed for a megabyte.
   *
   * @param data read to its end, and not closed
   * @param mediaType what it is, as {@code image/jpeg}; for whoever shows it
   * @throws IOException if the stream cannot be read or is longer than {@link #LENGTH_MAX}
   * @throws dev.pleach.port.StoreException if it cannot be kept; nothing is acknowledged then
   */
  public Attachment put(InputStream data, String mediaType) throws IOException {
    lane.requireOutside();
    String type = Values.requireText(mediaType);
    return new Attachment(writer().write(data, LENGTH_MAX), type);
  }

  /**
   * Begins an attachment whose bytes come bit by bit.
   *
   * @param mediaType what it is, as {@code image/jpeg}
   */
  public AttachmentOutput begin(String mediaType) {
    return new AttachmentOutput(writer(), Values.requireText(mediaType));
  }

  private AttachmentWriter writer() {
    byte[] key = new byte[32];
    entropy.fill(key);
    return new AttachmentWriter(lane, sets.hold(StoredBytes.id(key), Purpose.PUT), key);
  }

  /** As {@link #put(InputStream, String)}, of a file; its name says what it is. */
  public Attachment put(Path file) throws IOException {
    try (InputStream data = Files.newInputStream(file)) {
      return put(data, mediaType(file.toString()));
    }
  }

  /** Returns what a file is by the end of its name; {@code application/octet-stream} if unknown. */
  public static String mediaType(String fileName) {
    return Optional.ofNullable(URLConnection.guessContentTypeFromName(fileName))
        .orElse("application/octet-stream");
  }

  /**
   * Returns the bytes of an attachment. Those that are not here come from connected peers while
   * they are read, and stay here.
   *
   * <p>Reading throws an {@link IOException} where no connected peer has them, after some seconds
   * if none is connected. What was read until then stays, so the next attempt goes on from there.
   */
  public InputStream open(Attachment attachment) {
    lane.requireOutside();
    return isErased(attachment)
        ? new InputStream() {
          @Override
          public int read() throws IOException {
            throw erased(attachment);
          }
        }
        : stream(attachment, Purpose.READ, false);
  }

  private ChunkHold hold(Attachment attachment, Purpose purpose) {
    return sets.hold(StoredBytes.id(attachment.stored().key()), purpose);
  }

  boolean isErased(Attachment attachment) {
    return sets.isErased(StoredBytes.id(attachment.stored().key()));
  }

  private static IOException erased(Attachment attachment) {
    return new IOException("the attachment (" + attachment + ") was erased on this device");
  }

  /**
   * Deletes the bytes of an attachment for good, here and in the storages of {@link Pleach#via},
   * whatever names it. This device never reads or keeps them again. Other devices keep theirs until
   * no document there names it, so take it out of the documents too. Repeating does no harm.
   *
   * @throws dev.pleach.port.StorageException if a storage fails; they are gone here, and another
   *     call goes on there
   */
  public void erase(Attachment attachment) {
    lane.await(() -> sets.erase(attachment.stored().set()));
  }

  /**
   * Deletes the attachments that only erased documents have named, as {@link Pleach#compact} does
   * first; for whoever compacts the store in a way of their own. Others work meanwhile.
   */
  public CompletionStage<Void> collectAsync() {
    return sets.collect();
  }

  private InputStream stream(Attachment attachment, Purpose purpose, boolean isForKeeping) {
    return new AttachmentStream(
        lane,
        replica.chunks(),
        hold(attachment, purpose),
        attachment.stored(),
        attachment.toString(),
        isForKeeping);
  }

  /** Returns true if all bytes of an attachment are here. */
  public boolean isHere(Attachment attachment) {
    return replica.chunks().find(attachment.chunk()).isPresent();
  }

  /**
   * Brings all bytes of an attachment here, for later; returns once they are durable.
   *
   * @throws IOException as reading does, and if they cannot be kept, as on a full disk
   */
  public void fetch(Attachment attachment) throws IOException {
    fetch(attachment, Purpose.READ, () -> true);
  }

  /**
   * As {@link #fetch(Attachment)}, while no thread waits; what continues there must not block.
   * Fails with the {@link IOException}.
   */
  public CompletionStage<Void> fetchAsync(Attachment attachment) {
    if (isErased(attachment)) {
      return CompletableFuture.failedFuture(erased(attachment));
    }
    return new AttachmentFetch(
            replica.chunks(),
            hold(attachment, Purpose.READ),
            attachment.stored(),
            attachment.toString())
        .run();
  }

  /** As {@link #fetch(Attachment)}, of one that nobody has asked for: it drives out no other. */
  void fetchAhead(Attachment attachment, BooleanSupplier hasRoom) throws IOException {
    boolean fits = lane.await(() -> sets.hasRoomFor(attachment.length()));
    fetch(attachment, Purpose.AHEAD, () -> fits && hasRoom.getAsBoolean());
  }

  /** Fetches for as long as there is room; what has come stays. */
  private void fetch(Attachment attachment, Purpose purpose, BooleanSupplier hasRoom)
      throws IOException {
    if (isErased(attachment)) {
      throw erased(attachment);
    }
    if (isHere(attachment)) {
      return;
    }
    lane.requireOutside();
    try (InputStream bytes = stream(attachment, purpose, true)) {
      do {
        if (!hasRoom.getAsBoolean()) {
          throw new IOException("there is no room for the attachment (" + attachment + ")");
        }
      } while (bytes.skip(MEGABYTE) > 0);
    }
  }
}
