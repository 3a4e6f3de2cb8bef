package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a document is made of: how its ops merge, what readers see of it, and what its blocks carry.
 * {@link #of(ContainerType)} has the types of this release; {@link #of(int, Crdt, Function,
 * Function, Function)} makes one of your own.
 *
 * <p>Immutable; for any number of threads, if the functions given are.
 *
 * @param <S> the state, which merging may change in place
 * @param <V> what readers see
 * @param <O> the op; one block carries one
 */
public final class DataType<S, V, O> {
  /** Least number of a type of one's own. */
  public static final int OWN_MIN = 128;

  /** Greatest number of a type: it is one byte of a document's name. */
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

  /** Returns the type of documents that have a root of this type. */
  public static DataType<DocumentState, DocumentSnapshot, Payload> of(ContainerType root) {
    return CONTAINERS.get(root.ordinal());
  }

  /**
   * Makes a type of your own. Make it once and keep it in a constant.
   *
   * <p>The number stands in documents' names and in blocks, so it is for ever: all who share a
   * document must mean the same type by it, and ops that come to mean something else need another.
   *
   * @param number {@value #OWN_MIN} to {@value #OWN_MAX}; each type of a program has its own
   * @param crdt how ops merge; the testkit's laws try it
   * @param view what readers are given of a state: a value that later merging does not change, such
   *     as {@code Joined::value}
   * @param write the bytes of an op, at most {@link Block#PAYLOAD_BYTES_MAX}
   * @param read the op of such bytes, the same on every device. They may be a stranger's: a block
   *     whose bytes it throws at counts as if it were not there
   * @throws IllegalArgumentException if the number is not one of these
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
              "a data type of your own has a number from %d to %d, got %d",
              OWN_MIN, OWN_MAX, number));
    }
    return new DataType<>(number, crdt, view, write, block -> readOwn(number, read, block));
  }

  private static <O> Optional<O> readOwn(int number, Function<byte[], O> read, Block block) {
    if (block.payloadType() != number || block.opCount() != 1) {
      return Optional.empty();
    }
    try {
      return Optional.of(read.apply(block.payload()));
    } catch (RuntimeException | StackOverflowError e) {
      return Optional.empty(); // a stranger's bytes must not take the document from anybody
    }
  }

  /** Returns the number: the root type in the names of documents of this type. */
  public int number() {
    return number;
  }

  /** Returns how ops merge. */
  public Crdt<S, O> crdt() {
    return crdt;
  }

  /** Returns what readers see of a state. */
  public V view(S state) {
    return view.apply(state);
  }

  /** Returns the op that a block carries, or nothing if it carries none of this type. */
  public Optional<O> read(Block block) {
    return read.apply(block);
  }

  /**
   * Returns what others will read of a block that {@link #append} made of the op.
   *
   * @throws IllegalArgumentException if the functions write and read do not fit
   */
  public O readBack(Block block, O op) {
    return number < OWN_MIN
        ? op // its bytes are a function of its ops, and the way back was tried already
        : read(block)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        String.format(
                            "data type %d cannot read what it has written of %s;"
                                + " its functions write and read must fit",
                            number, op)));
  }

  /**
   * Makes an author's next block, which carries the op; see {@link Block#append}.
   *
   * @throws IllegalArgumentException if the op takes too many bytes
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
