package dev.pleach.simulator.internal.hostile;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.sync.internal.FrameCodec;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.MessageCodec;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.HostileScript;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedKeys;
import dev.pleach.simulator.internal.wire.PayloadDecoder;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds and sends the messages of a {@link HostileScript} on a connection from a hostile peer to
 * an honest peer. The hostile peer is a member of the scope, so its handshake is accepted. The
 * script decides everything after the handshake.
 */
public final class HostileConnection {
  private static final int MAX_RECENT_FRAMES = 16;
  private static final long CREDIT = 1 << 20;

  private final Connection connection;
  private final EnginePeer.Setting setting;
  private final SimulatedKeys keys;
  private final SeededRandom random;
  private final Sum128 nonce;
  private final Map<DocumentId, Block> chains = new HashMap<>();
  private final ArrayDeque<byte[]> recentFrames = new ArrayDeque<>();
  private long nextMessageId;
  private long xid;
  private boolean open = true;
  private boolean isBlocked;

  public HostileConnection(
      Connection connection, EnginePeer.Setting setting, SimulatedKeys keys, SeededRandom random) {
    this.connection = connection;
    this.setting = setting;
    this.keys = keys;
    this.random = random;
    this.nonce = new Sum128(random.nextLong(), random.nextLong());
    this.xid = connection.isDialler() ? 1 : 2;
  }

  public SeededRandom random() {
    return random;
  }

  public boolean isOpen() {
    return open;
  }

  /** Returns true if the connection is open and not blocked by back-pressure. */
  boolean isWritable() {
    return open && !isBlocked;
  }

  /**
   * Creates the listener of this connection, which retains the last few frames from the honest
   * peer.
   *
   * @param consumesFrames whether received frames are reported as consumed
   * @param writable runs when the connection becomes writable again
   * @param closed runs when the connection closes
   */
  public ConnectionListener createListener(
      boolean consumesFrames, Runnable writable, Runnable closed) {
    return new ConnectionListener() {
      @Override
      public void frame(byte[] frame) {
        recentFrames.add(frame);
        if (recentFrames.size() > MAX_RECENT_FRAMES) {
          recentFrames.remove();
        }
        if (consumesFrames) {
          connection.consumed(frame.length);
        }
      }

      @Override
      public void writable() {
        isBlocked = false;
        writable.run();
      }

      @Override
      public void closed(String reason) {
        open = false;
        closed.run();
      }
    };
  }

  /** Returns a random recently received frame, or empty if no frame has been received. */
  public Optional<byte[]> randomRecentFrame() {
    return recentFrames.isEmpty()
        ? Optional.empty()
        : Optional.of(random.pick(List.copyOf(recentFrames)));
  }

  public void frame(byte[] frame) {
    if (open && frame.length > 0 && frame.length <= connection.frameBytesMax()) {
      isBlocked = !connection.send(frame);
    }
  }

  public void sendMessage(Message message) {
    FrameCodec.cut(MessageCodec.encode(message), nextMessageId++, connection.frameBytesMax())
        .forEach(this::frame);
  }

  /**
   * Sends the handshake of a member that claims the given number of documents and a random digest.
   */
  public void sendHandshake(long documents) {
    sendMessage(new Message.Hello(0, 65_536, CREDIT, nonce, List.of(claim(documents))));
  }

  /** Returns a claim whose number of documents is masked as the receiver expects. */
  public Message.ScopeClaim claim(long documents) {
    byte[] mask = setting.membership().secret().claimMask(tag().bytes());
    long countMask = Integer.toUnsignedLong(ByteBuffer.wrap(mask).getInt(Sum128.BYTES));
    return new Message.ScopeClaim(tag(), documents ^ countMask, randomSum());
  }

  private Sum128 tag() {
    return Sum128.of(
        setting
            .membership()
            .secret()
            .tag(keys.peerKey().publicKey(), connection.remote().key(), nonce.bytes()));
  }

  public PackedItems scopeTags() {
    return PackedItems.ofNames(List.of(tag().high()));
  }

  public Sum128 randomSum() {
    return new Sum128(random.nextLong(), random.nextLong());
  }

  /** Returns the id for a new exchange. */
  public long nextXid() {
    xid += 2;
    return xid;
  }

  public DocumentName randomDocument() {
    return setting.document(random.nextInt(setting.documents()));
  }

  public Digest randomDigest() {
    return Digest.of(randomBytes(32));
  }

  public byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.fill(bytes);
    return bytes;
  }

  SigningKey ownKey() {
    return keys.authorKey();
  }

  public AuthorId ownAuthor() {
    return AuthorId.of(ownKey().publicKey());
  }

  /**
   * Returns the first block of an author chain. The block's height is valid only if the height is
   * 1.
   */
  public SignedBlock firstBlock(AuthorId author, DocumentId document, long height) {
    return block(author, document, 1, Optional.empty(), List.of(), height);
  }

  /** Returns a block of this peer's author that depends on nonexistent blocks. */
  public SignedBlock orphanBlock(DocumentId document) {
    Optional<Cid> back = Optional.of(Cid.ofBlock(randomDigest()));
    List<Cid> parents = List.of(Cid.ofBlock(randomDigest()));
    return block(ownAuthor(), document, 2, back, parents, 2 + random.nextInt(100));
  }

  /** Returns the next block of an author chain that is sent only on this connection. */
  public SignedBlock nextBlock(DocumentId document) {
    Block block =
        Block.append(
            ownAuthor(),
            document,
            Optional.ofNullable(chains.get(document)),
            List.of(),
            1,
            randomBytes(8));
    chains.put(document, block);
    return SignedBlock.sign(block, ownKey());
  }

  /**
   * Returns a valid first block of a new random author. The payload contains either ops or random
   * bytes that have no effect.
   */
  public SignedBlock newAuthorBlock(DocumentId document) {
    SigningKey key = ApiBridge.generateKey(random);
    boolean hasInvalidPayload = random.chance(0.5);
    Payload ops = conflictingOps();
    byte[] payload = hasInvalidPayload ? randomBytes(random.between(1, 40)) : ops.bytes();
    int opCount = hasInvalidPayload ? random.between(0, Block.OPS_MAX) : ops.opCount();
    AuthorId author = AuthorId.of(key.publicKey());
    return SignedBlock.sign(
        Block.append(author, document, Optional.empty(), List.of(), opCount, payload), key);
  }

  /**
   * Returns ops that conflict with the ops of other authors: the same key receives values of every
   * type, including a deeply nested map.
   */
  private Payload conflictingOps() {
    DocumentEditor editor = DocumentEditor.on(DocumentCrdt.MAP.empty());
    Path key = Path.of("stranger");
    switch (random.nextInt(4)) {
      case 0 -> editor.addToCounter(key, Long.MAX_VALUE);
      case 1 -> editor.set(key, Value.of(Long.MIN_VALUE));
      case 2 -> editor.addToSet(key, Value.of("a"));
      default -> editor.set(Path.of("stranger", "a", "b", "c", "d", "e"), Value.of("deep"));
    }
    return editor.finish();
  }

  /**
   * Returns a canonical encoding that has the keys of a block but is invalid for one randomly
   * chosen reason.
   */
  public byte[] malformedBlock(DocumentId document) {
    Map<String, Value> fields = new HashMap<>(Map.of("v", Value.of(1), "t", Value.of(0)));
    fields.put("a", Value.of(ownAuthor().bytes()));
    fields.put("b", Value.of(Cid.ofBlock(randomDigest())));
    fields.put("c", Value.of(List.of()));
    fields.put("d", Value.of(document.bytes()));
    List.of("h", "l", "s").forEach(number -> fields.put(number, Value.of(2)));
    fields.put("n", Value.of(1));
    fields.put("o", Value.of(randomBytes(4)));
    fields.put("p", Value.of(List.of()));
    Cid cid = Cid.ofBlock(randomDigest());
    switch (random.nextInt(7)) {
      case 0 -> fields.put("p", links(Collections.nCopies(Block.LINKS_MAX + 1, cid)));
      case 1 -> fields.put("p", links(List.of(cid, cid)));
      case 2 -> fields.put("p", links(List.of(Cid.ofRaw(randomBytes(4)))));
      case 3 -> fields.put("p", Value.of(List.of(Value.of("no link"))));
      case 4 -> fields.put("h", Value.of(Long.MAX_VALUE));
      case 5 -> fields.put("b", Value.of(List.of()));
      default -> fields.put("z", Value.of("a key too many"));
    }
    return DagCbor.encode(Value.of(fields));
  }

  private static Value links(List<Cid> cids) {
    return Value.of(cids.stream().map(Value::of).toList());
  }

  /**
   * Builds a block with a random payload. A block of another author receives a random signature.
   */
  private SignedBlock block(
      AuthorId author,
      DocumentId document,
      long seq,
      Optional<Cid> back,
      List<Cid> parents,
      long height) {
    byte[] payload = randomBytes(random.between(1, 40));
    Block block =
        Block.of(
            new BlockFields(
                author, back, List.of(), document, height, height, 1, payload, parents, seq, 0));
    return author.equals(ownAuthor())
        ? SignedBlock.sign(block, ownKey())
        : new SignedBlock(block, Optional.of(Signature.of(randomBytes(64))));
  }

  /** Sends an unsolicited push that presents the block as part of the named document. */
  public void push(DocumentName name, SignedBlock signed) {
    push(name, signed.block().bytes(), signed.signature());
  }

  /** Sends an unsolicited push that presents arbitrary bytes as a block. */
  public void push(DocumentName name, byte[] block, Optional<Signature> signature) {
    Message.Intro intro =
        new Message.Intro(tag().high(), name.rootType(), PackedItems.of(32, name.idHash().bytes()));
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    PayloadDecoder.writeUvarint(body, block.length);
    body.writeBytes(block);
    ByteArrayOutputStream signatures = new ByteArrayOutputStream();
    PayloadDecoder.writeUvarint(signatures, 0);
    signature.ifPresent(present -> signatures.writeBytes(present.bytes()));
    sendMessage(
        new Message.Push(
            name.documentId(),
            Optional.of(intro),
            Message.ENC_PLAIN,
            body.toByteArray(),
            signatures.toByteArray(),
            Optional.of(PackedItems.none(PackedItems.DIGEST_BYTES))));
  }
}
