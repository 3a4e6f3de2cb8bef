package dev.pleach.crdt;

import dev.pleach.crdt.internal.payload.FieldRun;
import dev.pleach.crdt.internal.payload.PayloadDecoder;
import dev.pleach.crdt.internal.payload.PayloadEncoder;
import dev.pleach.crdt.internal.payload.ShortRun;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The ops of one block and their bytes: field {@code o} of a block of type 0.
 *
 * <p>The bytes are a function of the list of ops and are hashed into blocks; their layout is final.
 * No ops: no bytes. Else the first byte is the form:
 *
 * <ul>
 *   <li>{@code 01} one text insertion into the root: uvarint position, UTF-8 text to the end;
 *   <li>{@code 02} one deletion in the root: uvarint position; the length is the block's number of
 *       ops;
 *   <li>{@code 03} the same, backward;
 *   <li>{@code 00} everything else: uvarint number of runs, then the columns kind, cont, pos, len,
 *       ref, val, text, ctab, btab, each a uvarint byte length and the bytes, trailing empty
 *       columns left out.
 * </ul>
 *
 * <p>docs/SPEC.md has the columns. One rule makes the form unique: decode, encode again, compare;
 * where the bytes differ, the payload is <em>void</em>: it does nothing, and its op numbers are
 * used up.
 *
 * <p>An immutable value; compares by its ops.
 */
public final class Payload {
  /** The payload without ops: a pure merge block has it. */
  public static final Payload EMPTY = new Payload(List.of(), 0, new byte[0]);

  /** The ops of a void payload; no other list is this one. */
  private static final List<Op> VOID = Collections.unmodifiableList(new ArrayList<>());

  private final int opCount;
  private final byte[] bytes;

  /**
   * Null until they are asked for, since a run in a short form is merged without them. Two threads
   * that read them at once make equal ones.
   */
  private @Nullable List<Op> ops;

  private Payload(@Nullable List<Op> ops, int opCount, byte[] bytes) {
    this.ops = ops;
    this.opCount = opCount;
    this.bytes = bytes;
  }

  /**
   * Encodes ops.
   *
   * @throws IllegalArgumentException if they are more than {@link Block#OPS_MAX} or take more than
   *     {@link Block#PAYLOAD_BYTES_MAX}
   */
  public static Payload of(List<Op> ops) {
    List<Op> own = List.copyOf(ops);
    long count = count(own);
    if (count > Block.OPS_MAX) {
      throw new IllegalArgumentException(count + " ops, at most " + Block.OPS_MAX);
    }
    byte[] bytes = PayloadEncoder.encode(own);
    if (bytes.length > Block.PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a payload of " + bytes.length + " bytes, at most " + Block.PAYLOAD_BYTES_MAX);
    }
    return new Payload(ShortRun.isShort(bytes) ? null : own, (int) count, bytes);
  }

  /**
   * Reads the payload of a block that was accepted. Never throws: what cannot be read is void, and
   * so is the payload of any type but {@link Block#TYPE_OPS}.
   */
  public static Payload of(Block block) {
    boolean isOps = block.payloadType() == Block.TYPE_OPS;
    return new Payload(isOps ? null : VOID, block.opCount(), block.payload());
  }

  /**
   * Reads foreign bytes strictly.
   *
   * @param opCount the number of ops that the block states
   * @return the ops, or why the payload is void; never an exception
   */
  public static Decoded<Payload> decode(byte[] bytes, int opCount) {
    if (bytes.length > Block.PAYLOAD_BYTES_MAX) {
      return new Decoded.Bad<>(bytes.length + " bytes, at most " + Block.PAYLOAD_BYTES_MAX);
    }
    try {
      byte[] own = bytes.clone();
      return new Decoded.Ok<>(new Payload(read(own, opCount), opCount, own));
    } catch (MalformedException | IllegalArgumentException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  /** Besides {@link MalformedException} constructors of ops and values throw, of their bounds. */
  private static List<Op> read(byte[] own, int opCount) {
    List<Op> ops = List.copyOf(PayloadDecoder.decode(own, opCount));
    if (count(ops) != opCount) {
      throw new MalformedException("the ops are not as many as the block states");
    }
    if (!ShortRun.isShort(own) && !Arrays.equals(own, PayloadEncoder.encode(ops))) {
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

  /** Returns the runs of ops in order; none if the payload is void. */
  public List<Op> ops() {
    List<Op> known = ops;
    if (known == null) {
      known = readOrVoid();
      ops = known;
    }
    return known;
  }

  private List<Op> readOrVoid() {
    try {
      return read(bytes, opCount);
    } catch (MalformedException | IllegalArgumentException e) {
      return VOID;
    }
  }

  /** Reads the ops into a run; false if they are of another form or void. */
  @SuppressWarnings("ReferenceEquality")
  boolean readInto(ShortRun run) {
    if (ops == VOID || !ShortRun.isShort(bytes)) {
      return false;
    }
    try {
      run.read(bytes, opCount);
      return true;
    } catch (MalformedException e) {
      return false;
    }
  }

  /**
   * Returns what {@link #ops} does, sooner where the last payload that the reader was given is of
   * the same text.
   */
  List<Op> ops(FieldRun reader) {
    if (ops != null || !FieldRun.is(bytes)) {
      return ops();
    }
    Optional<Op> run = reader.read(bytes, opCount);
    if (run.isPresent()) {
      return List.of(run.get());
    }
    List<Op> read = ops();
    if (!read.isEmpty()) {
      reader.learn(bytes, read.get(0).container());
    }
    return read;
  }

  /** True if it is known without reading them that the ops insert or delete, and do no more. */
  boolean isPlain() {
    return bytes.length == 0 || ShortRun.isShort(bytes) || FieldRun.is(bytes);
  }

  /** What the author had skipped, if the block says so. */
  Optional<Value> skips() {
    if (isPlain() || ops().isEmpty()) {
      return Optional.empty();
    }
    Op first = ops().get(0);
    return first.kind() == OpKind.SKIP && first.container().parent().isEmpty()
        ? Optional.of(first.values().get(0))
        : Optional.empty();
  }

  /**
   * Returns when the block was written by its author's clock, in seconds since 1970-01-01T00:00Z.
   * Nothing if it does not say: it is of an earlier release, or was written shortly after what it
   * stands on.
   */
  public OptionalLong time() {
    if (isPlain()) {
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

  /** Returns the number of ops, field {@code n} of the block; also of a void payload. */
  public int opCount() {
    return opCount;
  }

  /** Returns a fresh copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns true if the bytes could not be read. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isVoid() {
    return ops() == VOID;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Payload that
        && opCount == that.opCount
        && Arrays.equals(bytes, that.bytes)
        && isVoid() == that.isVoid();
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
