package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The data type of a document, which defines how its ops are merged, how its state is presented to
 * readers, and how its ops are encoded in blocks. {@link #of(ContainerType)} returns the built-in
 * types, and {@link #of(int, Crdt, Function, Function, Function)} creates a custom type.
 *
 * <p>Immutable. Thread-safe if the supplied functions are thread-safe.
 *
 * @param <S> the type of the state, which merging may modify in place
 * @param <V> the type of the view that readers get
 * @param <O> the type of the op; each block contains one op
 */
public final class DataType<S, V, O> {
  /** The lowest number of a custom type. */
  public static final int OWN_MIN = 128;

  /** The highest type number. The number is stored in one byte of the document name. */
  public static final int OWN_MAX = 255;

  private static final List<DataType<DocumentState, DocumentSnapshot, Payload>> CONTAINERS =
      Arrays.stream(ContainerType.values())
          .map(
              root ->
                  new DataType<>(
                      root.number(),
                      new DocumentCrdt(root),
                      DocumentState::snapshot,
                      Payload::bytes,
                      block -> Optional.of(Payload.of(block))))
          .toList();

  private final int number;
  private final Crdt<S, O> crdt;
  private final Function<S, V> view;
  private final Function<O, byte[]> write;
  private final Function<Block, Optional<O>> read;

  private DataType(
      int number,
      Crdt<S, O> crdt,
      Function<S, V> view,
      Function<O, byte[]> write,
      Function<Block, Optional<O>> read) {
    this.number = number;
    this.crdt = crdt;
    this.view = view;
    this.write = write;
    this.read = read;
  }

  /** Returns the built-in data type for documents whose root container has the given type. */
  public static DataType<DocumentState, DocumentSnapshot, Payload> of(ContainerType root) {
    return CONTAINERS.get(root.ordinal());
  }

  /**
   * Creates a custom data type. Create the type once and store it in a constant.
   *
   * <p>The number is stored in document names and in blocks, so it is permanent. All peers that
   * share a document must use the number for the same type. If the meaning of the ops changes, the
   * type needs a new number.
   *
   * @param number a number from {@value #OWN_MIN} to {@value #OWN_MAX} that is unique among the
   *     types of a program
   * @param crdt the merge logic, which the laws of the testkit can check
   * @param view converts a state to the value that readers get, such as {@code Joined::value};
   *     later merges must not modify that value
   * @param write encodes an op in at most {@link Block#PAYLOAD_BYTES_MAX} bytes
   * @param read decodes an op, with the same result on every device. The bytes may come from an
   *     untrusted peer. If the function throws an exception, the block is ignored.
   * @throws IllegalArgumentException if the number is out of range
   */
  public static <S, V, O> DataType<S, V, O> of(
      int number,
      Crdt<S, O> crdt,
      Function<S, V> view,
      Function<O, byte[]> write,
      Function<byte[], O> read) {
    if (number < OWN_MIN || number > OWN_MAX) {
      throw new IllegalArgumentException(
          String.format(
              "a custom data type must have a number from %d to %d, got %d",
              OWN_MIN, OWN_MAX, number));
    }
    return new DataType<>(number, crdt, view, write, block -> readCustom(number, read, block));
  }

  private static <O> Optional<O> readCustom(int number, Function<byte[], O> read, Block block) {
    if (block.payloadType() != number || block.opCount() != 1) {
      return Optional.empty();
    }
    try {
      return Optional.of(read.apply(block.payload()));
    } catch (RuntimeException | StackOverflowError _) {
      return Optional.empty(); // untrusted bytes must not make the document unreadable
    }
  }

  /** Returns the type number, which is the root type in the names of documents of this type. */
  public int number() {
    return number;
  }

  /** Returns the CRDT that merges the ops. */
  public Crdt<S, O> crdt() {
    return crdt;
  }

  /** Returns the view of a state that readers get. */
  public V view(S state) {
    return view.apply(state);
  }

  /**
   * Decodes the op of a block. Returns an empty optional if the block contains no op of this type.
   */
  public Optional<O> read(Block block) {
    return read.apply(block);
  }

  /**
   * Returns the op that other peers will decode from a block that {@link #append} created for
   * {@code op}.
   *
   * @throws IllegalArgumentException if the {@code read} function cannot decode the output of the
   *     {@code write} function
   */
  public O readBack(Block block, O op) {
    return number < OWN_MIN
        ? op // the bytes are a function of the ops, and the round trip is already tested
        : read(block)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        String.format(
                            "data type %d cannot read the bytes that it wrote for %s; its write"
                                + " and read functions must be inverses",
                            number, op)));
  }

  /**
   * Creates the next block of an author, which contains the op. See {@link Block#append}.
   *
   * @throws IllegalArgumentException if the encoded op is too large
   */
  public Block append(
      AuthorId author, DocumentId document, Optional<Block> back, List<Block> parents, O op) {
    boolean isPayload = number < OWN_MIN;
    return Block.append(
        author,
        document,
        back,
        parents,
        isPayload ? Block.TYPE_OPS : number,
        isPayload ? ((Payload) op).opCount() : 1,
        write.apply(op));
  }

  @Override
  public String toString() {
    return "DataType(" + number + ")";
  }
}
