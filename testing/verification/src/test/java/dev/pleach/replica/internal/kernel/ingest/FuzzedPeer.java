package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PeerSession;
import dev.pleach.dag.sync.internal.SessionOptions;
import dev.pleach.dag.sync.internal.SessionOutput;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.replica.internal.kernel.commit.StandaloneCommitter;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.verification.fuzz.ByteSource;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Simulates an untrusted peer that sends messages derived from fuzzer input to a real session,
 * which uses the real store and block ingestion. Most messages are well-formed and have consistent
 * fields. Some messages are arbitrary bytes.
 */
public final class FuzzedPeer {
  private static final int MESSAGES_MAX = 24;
  private static final int OUTPUTS_MAX = 100_000;
  private static final ScopeSecret SECRET = DatabaseId.of(new byte[32]).scopeSecret("fuzz");
  private static final SigningKey SELF = SigningKey.ofSeed(new byte[32]);
  private static final SigningKey REMOTE = SigningKey.ofSeed(Digest.sha256(new byte[1]).bytes());
  private static final DocumentName NAME =
      new DocumentName(ScopeMembership.open(SECRET).scopeId(), 1, Digest.sha256(new byte[2]));
  private static final List<SignedBlock> LOCAL_CHAIN = chain(SELF, 4);
  private static final List<SignedBlock> REMOTE_CHAIN = chain(REMOTE, 4);

  /** The layouts of the document messages. Each character code stands for one field. */
  private static final List<String> DOCUMENT_MESSAGES =
      List.of(
          "16 x d n h n f T",
          "17 x n n",
          "18 x n B",
          "19 x b t",
          "20 x n h n t 8 b",
          "20 x n h n t 8 b b",
          "21 x d i n b e r P s",
          "22 x h t F",
          "23 x n z",
          "24 x n z n",
          "32 d i e P s z",
          "64 d h",
          "4 x n",
          "2 x n");

  /** The layouts of the scope messages. */
  private static final List<String> SCOPE_MESSAGES =
      List.of(
          "1 f C",
          "8 x 8 n k n n B",
          "9 x n n",
          "10 x b 8",
          "11 x g n b D",
          "10 x b 8 B n",
          "0 L n m n k f C",
          "4 x n",
          "2 x n",
          "3 n x S",
          "16 x d n h n f T");

  private final BlockReceiver receiver;
  private final PeerSession session;
  private final ByteSource in;
  private long now = 1_000_000_000L;
  private boolean isClosed;

  private FuzzedPeer(ByteSource in) {
    this.in = in;
    ReplicaOptions options = ReplicaOptions.defaults();
    Scopes scopes = new Scopes();
    ScopeMembership membership = ScopeMembership.open(SECRET);
    scopes.add(membership);
    Store store = sampleStore();
    StandaloneCommitter parts =
        StandaloneCommitter.of(store, InMemKeyStore.of(SELF, SELF), scopes, options);
    parts.replica().join(membership);
    receiver =
        new BlockReceiver(
            parts.local(),
            scopes,
            parts.replica().events(),
            parts.committer(),
            new OrphanBuffer(options),
            new UnsignedBlockBuffer(options, parts.local().blocks()::contains),
            new RejectionCache(options.rejectedMax()));
    session =
        new PeerSession(
            SessionOptions.DEFAULT,
            SELF.publicKey(),
            REMOTE.publicKey(),
            in.flag(),
            parts.replica(),
            () -> 0x0123_4567_89ab_cdefL ^ now);
  }

  private static List<SignedBlock> chain(SigningKey key, int length) {
    List<SignedBlock> chain = new ArrayList<>();
    Optional<Block> back = Optional.empty();
    for (int i = 0; i < length; i++) {
      AuthorId author = AuthorId.of(key.publicKey());
      byte[] payload = {(byte) i};
      Block block = Block.append(author, NAME.documentId(), back, List.of(), 1, payload);
      chain.add(SignedBlock.sign(block, key));
      back = Optional.of(block);
    }
    return chain;
  }

  /** Returns a store that contains one document. */
  public static Store sampleStore() {
    Store store = InMemStore.create();
    StoreLoader loader = new StoreLoader(store);
    LOCAL_CHAIN.forEach(block -> loader.add(NAME, block));
    loader.finish();
    return store;
  }

  /** Sends a sequence of document messages that is derived from the fuzzer input. */
  public static void documents(byte[] data) {
    new FuzzedPeer(new ByteSource(data)).run(DOCUMENT_MESSAGES);
  }

  /** Sends a sequence of scope messages that is derived from the fuzzer input. */
  public static void scopes(byte[] data) {
    new FuzzedPeer(new ByteSource(data)).run(SCOPE_MESSAGES);
  }

  private void run(List<String> shapes) {
    session.start(now);
    drain();
    receive(
        DagCbor.encode(
            Value.of(
                List.of(
                    Value.of(0),
                    Value.of(Message.LEVEL),
                    Value.of(0),
                    Value.of(65_536),
                    Value.of(1 << 20),
                    Value.of(new byte[16]),
                    Value.of(0),
                    claims()))));
    if (session.sharedScopes().isEmpty()) {
      throw new AssertionError(
          "the handshake has failed, so the session would ignore the messages");
    }
    for (int i = 0; i < MESSAGES_MAX && !in.isEmpty() && !isClosed; i++) {
      int choice = in.below(shapes.size() + 4);
      if (choice < shapes.size()) {
        receive(message(shapes.get(choice)));
      } else if (choice == shapes.size()) {
        receive(in.take(in.below(256)));
      } else {
        now += (1L << in.below(38));
        session.tick(now);
        drain();
      }
    }
  }

  private void receive(byte[] message) {
    byte[] frame = new byte[message.length + 1];
    System.arraycopy(message, 0, frame, 1, message.length);
    session.frame(frame, now);
    drain();
  }

  private void drain() {
    Optional<SessionOutput> output = session.poll();
    for (int i = 0; output.isPresent(); i++) {
      if (i == OUTPUTS_MAX) {
        throw new AssertionError("the session does not stop producing output");
      }
      if (output.get() instanceof SessionOutput.Deliver deliver) {
        List<Delivery> one = List.of(deliver.delivery());
        session.stored(receiver.receive(one, new PeerId(REMOTE.publicKey())).get(0), now);
      } else if (output.get() instanceof SessionOutput.Close) {
        isClosed = true;
      }
      output = session.poll();
    }
  }

  // ---- message generation ----

  private byte[] message(String shape) {
    List<Value> fields = new ArrayList<>();
    for (String field : shape.split(" ")) {
      boolean isType = fields.isEmpty();
      fields.add(isType ? Value.of(Integer.parseInt(field)) : field(field.charAt(0)));
    }
    return DagCbor.encode(Value.of(fields));
  }

  private Value field(char kind) {
    if (in.below(24) == 0) {
      return arbitraryValue();
    }
    return switch (kind) {
      case 'x' -> Value.of(in.below(6));
      case 'n' -> Value.of(in.flag() ? in.below(8) : 1L << in.below(63));
      case 'm' -> Value.of(65_536);
      case 'L' -> Value.of(Message.LEVEL);
      case 'f', 'e' -> Value.of(in.below(3));
      case 'r' -> Value.of(in.below(4) == 0 ? in.below(256) : 0);
      case 'b' -> Value.of(in.flag());
      case 'd' -> in.below(4) == 0 ? Value.NULL : Value.of(NAME.documentId().bytes());
      case 'k' -> Value.of(in.exactly(16));
      case 'h' -> Value.of(digests());
      case 'z' -> in.flag() ? Value.NULL : Value.of(digests());
      case 't' -> Value.of(tips());
      case '8', 'g' -> Value.of(names(kind));
      case 'P' -> Value.of(body());
      case 's' -> Value.of(signatures());
      case 'S' -> Value.of("said");
      default -> list(kind);
    };
  }

  private Value list(char kind) {
    return switch (kind) {
      case 'i' ->
          in.flag()
              ? Value.NULL
              : Value.of(List.of(Value.of(tag8()), Value.of(1), Value.of(NAME.idHash().bytes())));
      case 'T' ->
          switch (in.below(2)) {
            case 0 -> Value.of(List.of(Value.of(in.flag()), Value.of(tips())));
            default ->
                Value.of(
                    List.of(
                        Value.of(in.exactly(16)), Value.of(in.below(9)), Value.of(in.take(90))));
          };
      case 'F' ->
          Value.of(
              List.of(
                  Value.of(
                      List.of(
                          Value.of(name8()), Value.of(in.below(2)), Value.of(in.exactly(24))))));

      case 'C' -> claims();
      case 'D' -> in.flag() ? Value.of(docItems()) : grouped();

      default -> Value.of(in.take(in.below(256)));
    };
  }

  private Value grouped() {
    return Value.of(List.of(Value.of(in.below(256) << 8), Value.of(in.take(in.below(64)))));
  }

  private Value arbitraryValue() {
    return switch (in.below(6)) {
      case 0 -> Value.NULL;
      case 1 -> Value.of(Long.MAX_VALUE);
      case 2 -> Value.of(-1);
      case 3 -> Value.of(List.of());
      case 4 -> Value.of("x");
      default -> Value.of(in.take(in.below(64)));
    };
  }

  private Value claims() {
    byte[] tag = SECRET.tag(REMOTE.publicKey(), SELF.publicKey(), new byte[16]);
    long countMask = Integer.toUnsignedLong(ByteBuffer.wrap(SECRET.claimMask(tag)).getInt(16));
    Value claim =
        Value.of(
            List.of(Value.of(tag), Value.of(in.below(4) ^ countMask), Value.of(in.exactly(16))));
    return Value.of(List.of(claim));
  }

  private byte[] tag8() {
    byte[] tag = SECRET.tag(REMOTE.publicKey(), SELF.publicKey(), new byte[16]);
    return java.util.Arrays.copyOf(tag, 8);
  }

  private byte[] names(char kind) {
    return kind == 'g' ? tag8() : in.below(3) == 0 ? name8() : new byte[0];
  }

  private byte[] name8() {
    return switch (in.below(3)) {
      case 0 -> java.util.Arrays.copyOf(NAME.documentId().bytes(), 8);
      case 1 -> java.util.Arrays.copyOf(SELF.publicKey().bytes(), 8);
      default -> java.util.Arrays.copyOf(REMOTE.publicKey().bytes(), 8);
    };
  }

  private SignedBlock block() {
    int which = in.below(8);
    return which < 4 ? LOCAL_CHAIN.get(which) : REMOTE_CHAIN.get(which - 4);
  }

  private byte[] digests() {
    return switch (in.below(4)) {
      case 0 -> new byte[0];
      case 1 -> in.exactly(32);
      default -> block().block().cid().digest().bytes();
    };
  }

  private byte[] tips() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = in.below(3); i > 0; i--) {
      Block block = block().block();
      out.writeBytes(java.util.Arrays.copyOf(block.author().bytes(), 8));
      out.writeBytes(new byte[] {0, 0, 0, (byte) (in.flag() ? block.seq() : in.below(9))});
      out.writeBytes(java.util.Arrays.copyOf(block.cid().digest().bytes(), 8));
    }
    return out.toByteArray();
  }

  private byte[] docItems() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = in.below(3); i > 0; i--) {
      out.writeBytes(name8());
      out.writeBytes(in.exactly(8));
    }
    return out.toByteArray();
  }

  private byte[] body() {
    if (in.flag()) {
      return in.take(in.below(128));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = in.below(4); i > 0; i--) {
      byte[] bytes = block().block().bytes();
      out.write(bytes.length & 0x7f | 0x80);
      out.write(bytes.length >> 7);
      out.writeBytes(bytes);
    }
    return out.toByteArray();
  }

  private byte[] signatures() {
    if (in.below(3) > 0) {
      return new byte[0];
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(in.below(4));
    out.writeBytes(block().signature().orElseThrow().bytes());
    return out.toByteArray();
  }
}
