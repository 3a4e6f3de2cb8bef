package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.crdt.internal.graph.NameTokens;
import dev.pleach.crdt.internal.payload.FieldRunReader;
import dev.pleach.crdt.internal.payload.PayloadDecoder;
import dev.pleach.crdt.internal.payload.PayloadEncoder;
import dev.pleach.crdt.internal.payload.ShortFormRun;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ops of one block and their encoding, which is field {@code o} of a block of type 0.
 *
 * <p>The bytes are a function of the list of ops and are hashed into blocks, so their layout must
 * never change. A payload without ops has no bytes. Otherwise the first byte selects the form:
 *
 * <ul>
 *   <li>{@code 01}: one text insertion into the root, encoded as a uvarint position followed by
 *       UTF-8 text up to the end.
 *   <li>{@code 02}: one deletion in the root, encoded as a uvarint position. The length is the op
 *       count of the block.
 *   <li>{@code 03}: one backward deletion in the root, encoded like {@code 02}.
 *   <li>{@code 00}: everything else, encoded as a uvarint number of runs followed by the columns
 *       kind, cont, pos, len, ref, val, text, ctab and btab. Each column is a uvarint byte length
 *       followed by the bytes. Trailing empty columns are omitted.
 * </ul>
 *
 * <p>docs/spec/data.md describes the columns. To guarantee a unique encoding, the decoder
 * re-encodes the ops and compares the bytes. If the bytes differ, the payload is invalid (see
 * {@link #isVoid}). An invalid payload has no effect, but still consumes its op numbers.
 *
 * <p>Immutable. Instances are compared by their ops.
 */
public final class Payload {
  /** The payload without ops, which is used by blocks that only merge heads. */
  public static final Payload EMPTY = new Payload(List.of(), 0, new byte[0]);

  /** The sentinel op list of an invalid payload, which is compared by identity. */
  private static final List<Op> INVALID = Collections.unmodifiableList(new ArrayList<>());

  private final int opCount;
  private final byte[] bytes;
  private final boolean onlyInsertsOrDeletes;

  /**
   * The decoded ops, or null until they are requested, because a run in a short form is merged
   * without them. Threads that race to decode the ops produce equal lists.
   */
  private @Nullable List<Op> ops;

  /** The blanked items, or null if the payload was not purged. */
  private final @Nullable Blanks blanks;

  /**
   * The blanked items of a purged payload.
   *
   * @param tokens the tokens that replace names in the ops
   */
  private record Blanks(DocumentId document, PurgeMask mask, Set<Value> tokens) {}

  private Payload(@Nullable List<Op> ops, int opCount, byte[] bytes) {
    this(ops, opCount, bytes, null);
  }

  private Payload(@Nullable List<Op> ops, int opCount, byte[] bytes, @Nullable Blanks blanks) {
    this.ops = ops;
    this.opCount = opCount;
    this.bytes = bytes;
    this.blanks = blanks;
    onlyInsertsOrDeletes =
        bytes.length == 0 || ShortFormRun.isShort(bytes) || FieldRunReader.isSingleRun(bytes);
  }

  /**
   * Encodes ops.
   *
   * @throws IllegalArgumentException if there are more than {@link Block#OPS_MAX} ops, or if their
   *     encoding is larger than {@link Block#PAYLOAD_BYTES_MAX}
   */
  public static Payload of(List<Op> ops) {
    List<Op> copied = List.copyOf(ops);
    long count = count(copied);
    if (count > Block.OPS_MAX) {
      throw new IllegalArgumentException(count + " ops, at most " + Block.OPS_MAX);
    }
    byte[] bytes = PayloadEncoder.encode(copied);
    if (bytes.length > Block.PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a payload of " + bytes.length + " bytes, at most " + Block.PAYLOAD_BYTES_MAX);
    }
    return new Payload(ShortFormRun.isShort(bytes) ? null : copied, (int) count, bytes);
  }

  /**
   * Returns the payload of an accepted block. The method never throws. A payload that cannot be
   * decoded, or whose type is not {@link Block#TYPE_OPS}, is invalid and has no effect. A decrypted
   * view of a {@linkplain Block#toStub stub} has a {@linkplain #isPurged purged} payload.
   */
  public static Payload of(Block block) {
    if (block.isStub() && block.isOpened()) {
      return ofStub(block);
    }
    boolean isOps = block.payloadType() == Block.TYPE_OPS;
    return new Payload(isOps ? null : INVALID, block.opCount(), block.payload());
  }

  /** Returns a payload for an {@link OpenBlock}. Only its ops are valid, and not its bytes. */
  static Payload unencoded(List<Op> ops, int opCount) {
    return new Payload(ops, opCount, new byte[1]);
  }

  /** Returns the ops of a map document with an op that has no effect, and only contains bytes. */
  static List<Op> withNote(List<Op> ops, byte[] note) {
    List<Op> all = new ArrayList<>(ops);
    // The last op identifies a delete.
    all.add(
        DocumentDeletes.isDelete(all) ? all.size() - 1 : all.size(),
        Op.value(OpKind.REMOVE, ContainerRef.ROOT, Value.of(note)));
    return all;
  }

  static Optional<Payload> withNoteIfSpace(List<Op> ops, byte[] note) {
    try {
      return Optional.of(of(withNote(ops, note)));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Payload ofStub(Block stub) {
    try {
      byte[] all = stub.payload();
      ByteBuffer in = ByteBuffer.wrap(all);
      PurgeMask mask = PurgeMask.read(in);
      byte[] bytes = Arrays.copyOfRange(all, in.position(), all.length);
      return purged(read(bytes, stub.opCount()), bytes, stub.document(), mask);
    } catch (MalformedException | IllegalArgumentException _) {
      return new Payload(INVALID, stub.opCount(), stub.payload());
    }
  }

  private static Payload purged(List<Op> ops, byte[] bytes, DocumentId document, PurgeMask mask) {
    Set<Value> tokens = Blanker.tokensOf(ops, mask);
    return new Payload(ops, (int) count(ops), bytes, new Blanks(document, mask, tokens));
  }

  /**
   * Returns this payload with the items of a mask blanked, in addition to the items that are
   * already blank. The result depends only on the union of the masks. An invalid payload is
   * returned unchanged. Tokens can make the result larger than {@link Block#PAYLOAD_BYTES_MAX}.
   *
   * @hidden
   */
  @InternalApi
  public Payload blank(DocumentId document, PurgeMask more) {
    if (isVoid()) {
      return this;
    }
    PurgeMask mask = mask().union(more);
    List<Op> blanked = List.copyOf(Blanker.blank(ops(), mask(), mask, new NameTokens(document)));
    return purged(blanked, PayloadEncoder.encode(blanked), document, mask);
  }

  /**
   * Returns true if a purge has replaced values, characters or keys in the ops with placeholders.
   * The ops keep their kinds, positions and lengths.
   */
  public boolean isPurged() {
    return blanks != null;
  }

  /**
   * Returns the blanked items.
   *
   * @hidden
   */
  @InternalApi
  public PurgeMask mask() {
    return blanks == null ? PurgeMask.NONE : blanks.mask;
  }

  /**
   * Returns true if a key or a set member in the ops is a token that replaces a purged name.
   *
   * @hidden
   */
  @InternalApi
  public boolean isToken(Value name) {
    return blanks != null && blanks.tokens.contains(name);
  }

  /** Returns the token function of the document, or empty if the ops contain no token. */
  Optional<NameTokens> nameTokens() {
    return blanks == null || blanks.tokens.isEmpty()
        ? Optional.empty()
        : Optional.of(new NameTokens(blanks.document));
  }

  /**
   * Decodes untrusted bytes strictly. The method never throws.
   *
   * @param opCount the number of ops that the block declares
   * @return the payload, or the reason why the payload is invalid
   */
  public static Decoded<Payload> decode(byte[] bytes, int opCount) {
    if (bytes.length > Block.PAYLOAD_BYTES_MAX) {
      return new Decoded.Bad<>(bytes.length + " bytes, at most " + Block.PAYLOAD_BYTES_MAX);
    }
    try {
      byte[] copied = bytes.clone();
      return new Decoded.Ok<>(new Payload(read(copied, opCount), opCount, copied));
    } catch (MalformedException | IllegalArgumentException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Decodes and validates the ops. In addition to {@link MalformedException}, the method propagates
   * the exceptions that the constructors of ops and values throw if a limit is exceeded.
   */
  private static List<Op> read(byte[] copied, int opCount) {
    List<Op> ops = List.copyOf(PayloadDecoder.decode(copied, opCount));
    if (count(ops) != opCount) {
      throw new MalformedException(
          "the number of ops differs from the number that the block declares");
    }
    if (!ShortFormRun.isShort(copied) && !Arrays.equals(copied, PayloadEncoder.encode(ops))) {
      throw new MalformedException("not canonical");
    }
    return ops;
  }

  private static long count(List<Op> ops) {
    long count = 0;
    for (int i = 0; i < ops.size(); i++) {
      count += ops.get(i).opCount();
    }
    return count;
  }

  /** Returns the runs of ops in order, or an empty list if the payload is invalid. */
  public List<Op> ops() {
    List<Op> cached = ops;
    if (cached == null) {
      cached = readOrInvalid();
      ops = cached;
    }
    return cached;
  }

  private List<Op> readOrInvalid() {
    try {
      return read(bytes, opCount);
    } catch (MalformedException | IllegalArgumentException _) {
      return INVALID;
    }
  }

  /**
   * Decodes a short-form payload into {@code run}. Returns false if the payload has another form or
   * is invalid.
   */
  @SuppressWarnings("ReferenceEquality")
  boolean readInto(ShortFormRun run) {
    if (ops == INVALID || blanks != null || !ShortFormRun.isShort(bytes)) {
      return false;
    }
    try {
      run.read(bytes, opCount);
      return true;
    } catch (MalformedException _) {
      return false;
    }
  }

  /**
   * Returns the same ops as {@link #ops}, but faster if the previous payload that the reader
   * decoded edits the same text.
   */
  List<Op> ops(FieldRunReader reader) {
    if (ops != null || !FieldRunReader.isSingleRun(bytes)) {
      return ops();
    }
    Optional<Op> run = reader.read(bytes, opCount);
    if (run.isPresent()) {
      return List.of(run.get());
    }
    List<Op> read = ops();
    if (!read.isEmpty()) {
      reader.cache(bytes, read.get(0).container());
    }
    return read;
  }

  /**
   * Returns true if the first bytes prove, without decoding, that the ops only insert or delete.
   */
  boolean onlyInsertsOrDeletes() {
    return onlyInsertsOrDeletes;
  }

  /** Returns true if an op of a kind applies to the root. */
  boolean hasRootOp(int kind) {
    if (!onlyInsertsOrDeletes()) {
      for (Op op : ops()) {
        if (op.kind() == kind && op.container().parent().isEmpty()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns true for an undo, a redo, a revert or the result of a conflict handler, which overrides
   * no concurrent delete.
   *
   * @hidden
   */
  @InternalApi
  public boolean isPassive() {
    return hasRootOp(OpKind.PASSIVE);
  }

  /**
   * Returns the declaration of the blocks that the author had skipped, if the payload contains one.
   */
  Optional<Value> skips() {
    if (onlyInsertsOrDeletes() || ops().isEmpty()) {
      return Optional.empty();
    }
    Op first = ops().get(0);
    return first.kind() == OpKind.SKIP && first.container().parent().isEmpty()
        ? Optional.of(first.values().get(0))
        : Optional.empty();
  }

  /**
   * Returns the time at which the block was written according to the author's clock, in seconds
   * since 1970-01-01T00:00Z. Returns an empty optional if the block has no timestamp, because it
   * comes from an earlier release or was written shortly after its parents.
   */
  public OptionalLong time() {
    if (onlyInsertsOrDeletes()) {
      return OptionalLong.empty();
    }
    for (Op op : ops()) {
      if (op.kind() == OpKind.TIME && op.container().parent().isEmpty()) {
        return op.values().get(0) instanceof Value.Int time
                && time.big().signum() >= 0
                && time.big().bitLength() <= Integer.SIZE
            ? OptionalLong.of(time.big().longValue())
            : OptionalLong.empty();
      }
    }
    return OptionalLong.empty();
  }

  /**
   * Returns the number of ops, which is field {@code n} of the block. The number is also defined
   * for an invalid payload.
   */
  public int opCount() {
    return opCount;
  }

  /** Returns a copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns true if the bytes could not be decoded. Such a payload has no effect. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isVoid() {
    return ops() == INVALID;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Payload that
        && opCount == that.opCount
        && Arrays.equals(bytes, that.bytes)
        && isVoid() == that.isVoid()
        && mask().equals(that.mask());
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "Payload("
        + opCount
        + " ops, "
        + bytes.length
        + (isVoid() ? " bytes, void)" : " bytes)");
  }
}
