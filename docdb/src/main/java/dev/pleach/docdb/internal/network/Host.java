package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.docdb.internal.lane.EngineInvoker;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Quota;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts databases at the request of users, and tracks the storage that each user consumes.
 *
 * <p>The name of the state record is {@code docdb/hosted/} followed by the SHA-256 of the database
 * id in hex. The value is a DAG-CBOR list of the database address, the user, and the size in bytes.
 * A crash loses the size changes of the last few seconds. Must be used only on the engine thread.
 */
public final class Host {
  private static final Logger LOG = LoggerFactory.getLogger(Host.class);
  private static final String RECORD = StoreSchema.HOSTED_DATABASES;
  private static final Duration WRITE_AFTER = Duration.ofSeconds(5);
  private static final int NAME_BYTES_MAX = 255;

  /** The approximate size of a packed block without its payload, in bytes. */
  private static final int BLOCK_BYTES = 32;

  /**
   * The number of bytes by which erasures and member log entries may exceed the quota. Erasures
   * free disk space, and the member log controls write access.
   */
  private static final long SPARE_BYTES = 16 << 20;

  private final Replica replica;
  private final EngineInvoker lane;
  private final Store store;
  private final DatabaseRegistry databases;
  private final HostTerms terms;
  private final Map<String, User> users = new TreeMap<>();
  private final Map<DatabaseId, Hosted> hosted = new HashMap<>();
  private final Set<Hosted> unwritten = new HashSet<>();

  private static final class User {
    private final String name;
    private int databases;
    private long bytes;
    private boolean isFull;

    User(String name) {
      this.name = name;
    }
  }

  public Host(
      Replica replica,
      EngineInvoker lane,
      Store store,
      DatabaseRegistry databases,
      HostTerms terms) {
    this.replica = replica;
    this.lane = lane;
    this.store = store;
    this.databases = databases;
    this.terms = terms;
  }

  public CompletionStage<Void> start() {
    store.states().forEach(RECORD, this::resume);
    return replica
        .limit(scope -> databases.databaseOf(scope).map(hosted::get).map(one -> one.in(scope)))
        .thenCompose(limited -> replica.requests().answerBy(this::answer));
  }

  /**
   * Restores a hosted database from its record. A database that was left no longer belongs to a
   * user, and is skipped.
   */
  private void resume(String record, byte[] value) {
    List<Value> items = Records.items(record, value);
    DatabaseId id = DatabaseId.parse(((Value.Text) items.get(0)).value());
    if (databases.contains(id)) {
      add(id, ((Value.Text) items.get(1)).value())
          .count(((Value.Int) items.get(2)).big().longValue());
    }
  }

  private Hosted add(DatabaseId id, String name) {
    Hosted one = new Hosted(id, users.computeIfAbsent(name, User::new));
    one.user.databases++;
    hosted.put(id, one);
    return one;
  }

  /** Stops hosting a database that was left, and returns its share of the quota to its user. */
  public void left(DatabaseId id) {
    Hosted one = hosted.remove(id);
    if (one != null) {
      unwritten.remove(one);
      one.count(-one.bytes);
      one.user.isFull = false;
      if (--one.user.databases == 0) {
        users.remove(one.user.name);
      }
    }
  }

  public static StateRecord removal(DatabaseId id) {
    return StateRecord.delete(RECORD + Records.hash(id));
  }

  public List<HostedUser> users() {
    return users.values().stream().map(this::shown).toList();
  }

  private HostedUser shown(User user) {
    return new HostedUser(user.name, user.databases, user.bytes, terms.bytesMax(), user.isFull);
  }

  // ---- Requests

  private CompletionStage<byte[]> answer(PeerId peer, byte[] bytes) {
    Optional<HostRequest> request = HostRequest.read(bytes);
    if (request.isEmpty()) {
      return refusal("it cannot read the request, and may be of an earlier release");
    }
    return terms
        .users()
        .apply(peer, request.get().token())
        .thenCompose(name -> lane.call(() -> take(name, request.get().invite())))
        .thenCompose(answer -> answer);
  }

  private static CompletionStage<byte[]> refusal(String reason) {
    return CompletableFuture.completedFuture(HostRequest.refusal(reason));
  }

  private CompletionStage<byte[]> take(Optional<String> name, Invite invite) {
    if (name.isEmpty()) {
      return refusal("it does not know the token; ask its operator for one");
    }
    if (name.get().getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      return refusal("the user's name has more than " + NAME_BYTES_MAX + " bytes");
    }
    DatabaseId id = invite.database();
    User asking = users.getOrDefault(name.get(), new User(name.get()));
    boolean mayHaveMore = asking.databases < terms.databasesMax();
    if (!mayHaveMore && !databases.contains(id) && !hosted.containsKey(id)) {
      return refusal(
          "this user has "
              + asking.databases
              + " databases there, which is the limit; its operator can raise that");
    }
    if (mayHaveMore
        && !hosted.containsKey(
            id)) { // The database may already be joined, for example after an import.
      write(
          List.of(
              record(
                  id,
                  asking.name,
                  0))); // Written first, so that a crash cannot leave the database without a quota.
      asking = add(id, asking.name).user;
      LOG.info("hosting another database for '{}'", asking.name);
    }
    User paying = hosted.containsKey(id) ? hosted.get(id).user : asking;
    return join(invite).thenCompose(done -> lane.call(() -> HostRequest.answer(shown(paying))));
  }

  private CompletionStage<Void> join(Invite invite) {
    DatabaseId id = invite.database();
    CompletionStage<Void> joined =
        databases.contains(id)
            ? CompletableFuture.completedFuture(null)
            : databases.join(id).thenAccept(hold -> hold.release().run());
    return invite.secret().isEmpty()
        ? joined
        : joined
            .thenCompose(done -> replica.members(id))
            .thenCompose(members -> members.accept(invite.secret().orElseThrow().bytes(), ""));
  }

  // ---- Usage accounting

  private static long bytes(List<Block> blocks) {
    long sum = 0;
    for (Block block : blocks) {
      byte[] payload = block.payload();
      sum += BLOCK_BYTES + payload.length;
      for (ChunkSet attachment : new AttachmentFinder().in(payload)) {
        sum +=
            Math.min(
                attachment.length(),
                1L << 40); // The cap prevents an untrusted peer from overflowing the sum.
      }
    }
    return sum;
  }

  private final class Hosted {
    private final DatabaseId id;
    private final User user;
    private long bytes;

    Hosted(DatabaseId id, User user) {
      this.id = id;
      this.user = user;
    }

    private void count(long more) {
      long change = Math.max(more, -bytes);
      bytes += change;
      user.bytes += change;
    }

    private void change(long more) {
      count(more);
      if (unwritten.add(this) && unwritten.size() == 1) {
        replica.scheduler().runAfter(WRITE_AFTER, Host.this::flush);
      }
    }

    private boolean hasRoom(List<Block> blocks, boolean isMemberLog) {
      boolean isUrgent =
          isMemberLog || blocks.stream().allMatch(one -> one.payloadType() == Block.TYPE_ERASURE);
      boolean hasRoom =
          user.bytes + bytes(blocks) - (isUrgent ? SPARE_BYTES : 0) <= terms.bytesMax();
      if (!hasRoom && !user.isFull) {
        user.isFull = true;
        LOG.warn(
            "user '{}' uses {} of {} bytes, so {} more bytes were rejected and stay on the"
                + " user's device; raise the limit, or ask the user to erase data",
            user.name,
            user.bytes,
            terms.bytesMax(),
            bytes(blocks));
      }
      return hasRoom;
    }

    Quota in(ScopeMembership scope) {
      return new Quota() {
        @Override
        public boolean admits(List<Block> blocks) {
          return hasRoom(blocks, scope.isMemberLog());
        }

        @Override
        public void added(List<Block> blocks) {
          change(bytes(blocks));
        }

        @Override
        public void removed(List<Block> blocks) {
          change(-bytes(blocks));
          user.isFull = false;
        }
      };
    }
  }

  private static StateRecord record(DatabaseId id, String user, long bytes) {
    Value value = Value.of(List.of(Value.of(id.address()), Value.of(user), Value.of(bytes)));
    return StateRecord.put(RECORD + Records.hash(id), DagCbor.encode(value));
  }

  /**
   * Writes the changed sizes to the store. If the write fails, the size of a database is written
   * after its next change.
   */
  public void flush() {
    List<StateRecord> records =
        unwritten.stream().map(one -> record(one.id, one.user.name, one.bytes)).toList();
    unwritten.clear();
    try {
      write(records);
    } catch (StoreException e) {
      LOG.debug("could not write the storage usage of hosted users", e);
    }
  }

  private void write(List<StateRecord> records) {
    if (!records.isEmpty()) {
      store.commit(Batch.ofStates(records));
    }
  }
}
