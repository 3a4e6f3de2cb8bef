package dev.pleach.replica.internal.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.store.StoreSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who signs what is written here. A device that is told of blocks of its own that it does not have
 * was restored from a backup, or another one uses a copy of its key. It goes on under a fresh key,
 * or it would fork its chain with each further block. State records named {@code author/} and a key
 * in hexadecimal remember who has signed here. Changed on the engine's lane alone, read from any
 * thread.
 */
public final class OwnAuthor {
  private static final Logger LOG = LoggerFactory.getLogger(OwnAuthor.class);
  private static final String RECORD = StoreSchema.Records.AUTHORS;

  private final KeyStore keys;
  private final Store store;
  private volatile SigningKey key;
  private volatile AuthorId id;
  private boolean isWritten;

  public OwnAuthor(KeyStore keys, Store store) {
    this.keys = keys;
    this.store = store;
    this.key = keys.authorKey();
    this.id = AuthorId.of(key.publicKey());
    this.isWritten = store.states().get(RECORD + id.hex()).isPresent();
  }

  public AuthorId id() {
    return id;
  }

  SigningKey key() {
    return key;
  }

  /** Returns the authors that this device was before. */
  public List<AuthorId> former() {
    List<AuthorId> former = new ArrayList<>();
    store.states().forEach(RECORD, (name, value) -> former.add(AuthorId.of(value)));
    former.remove(id);
    return former;
  }

  /** Returns what the next commit writes with it, so that this author is remembered here. */
  Optional<StateRecord> unwritten() {
    return isWritten
        ? Optional.empty()
        : Optional.of(StateRecord.put(RECORD + id.hex(), id.bytes()));
  }

  /** A commit with that record is durable. */
  void written() {
    isWritten = true;
  }

  /** Blocks have come from elsewhere that were not here. */
  void received(List<Block> blocks) {
    if (blocks.stream().anyMatch(block -> block.author().equals(id))) {
      renew();
    }
  }

  private void renew() {
    AuthorId before = id;
    try {
      SigningKey fresh = keys.renewAuthorKey();
      if (fresh.publicKey().equals(key.publicKey())) {
        return; // this key store keeps one key for ever: all blocks count all the same
      }
      key = fresh;
      id = AuthorId.of(fresh.publicKey());
      LOG.warn(
          "blocks have come that this device has written and does not have: its data was restored"
              + " from a backup, a collection was dropped here, or another device uses a copy; it"
              + " goes on as author {}, before {}, and nothing is lost",
          id.hex(),
          before.hex());
      isWritten = false;
    } catch (StoreException e) {
      LOG.warn("no new author key could be made, so the old one is used on: {}", e.getMessage());
    }
  }
}
