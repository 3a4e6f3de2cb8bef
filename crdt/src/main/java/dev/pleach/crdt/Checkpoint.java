package dev.pleach.crdt;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import java.util.List;

/**
 * The complete merge state of a document in a form that can be stored. Merging later blocks into a
 * restored state gives the same result as a replay, however late the blocks are. The lists that
 * grow with each edit are in pages, which are read on demand.
 *
 * @param events the merged events
 * @param state the state of all these events
 * @hidden
 */
@InternalApi
public record Checkpoint(EventGraph<Payload> events, DocumentState state) {

  /**
   * The version of the layout. Increase the version when any {@code transfer} method changes, or
   * when the same blocks merge to another state.
   */
  public static final int VERSION = 2;

  /**
   * Stores the pages of a checkpoint, and the blocks of its events. Exceptions pass through the
   * merge, which must then be abandoned.
   */
  public interface Storage {
    /** Returns the number of items in a page, which must be the same for writing and reading. */
    int pageLength();

    /** Stores a page, and returns its id. */
    long writePage(byte[] page);

    /** Returns the unchanged bytes of a page. */
    byte[] readPage(long id);

    /** Returns the CID of an event of the checkpoint. */
    Cid cidOf(int event);

    /**
     * Returns the event of a block. For a block outside the checkpoint, returns -1 or any later
     * number.
     */
    int eventOf(Cid block);

    /** Returns the payload of any stored block. */
    Payload payloadOf(Cid block);
  }

  private record StoredPages(Storage storage) implements StateCodec.Pages {
    @Override
    public long write(byte[] page) {
      return storage.writePage(page);
    }

    @Override
    public byte[] read(long id) {
      return storage.readPage(id);
    }
  }

  /**
   * Writes the new pages, and returns the rest of the state. The pages of the checkpoint from which
   * this state was restored must remain.
   */
  public byte[] write(Storage storage) {
    StateCodec codec = StateCodec.writer(storage.pageLength(), new StoredPages(storage));
    transfer(codec, storage);
    return codec.toBytes();
  }

  /** Restores the unchanged result of {@link #write}. */
  public static Checkpoint read(ContainerType rootType, byte[] root, Storage storage) {
    Checkpoint restored =
        new Checkpoint(new EventGraph<>(storage::payloadOf), new DocumentState(rootType));
    restored.state.advance(restored.events, 0);
    restored.transfer(
        StateCodec.reader(root, storage.pageLength(), new StoredPages(storage)), storage);
    return restored;
  }

  private void transfer(StateCodec codec, Storage storage) {
    state.transfer(codec);
    events.transfer(codec, storage::cidOf, storage::eventOf);
  }

  /** Returns the last block of each chain. These blocks determine all events. */
  public List<Cid> chainEnds() {
    return events.chainEndIds();
  }

  /** Returns true if an author has written one of the events. */
  public boolean hasAuthor(AuthorId author) {
    return events.hasAuthor(author);
  }
}
