package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests which sequences of blocks {@link SignatureVerifier} accepts. */
class SignatureVerifierTest {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);
  private static final SigningKey ANN = SigningKey.ofSeed(new byte[32]);
  private static final SigningKey BOB = SigningKey.ofSeed(Arrays.copyOf(new byte[] {1}, 32));

  private final List<SignedBlock> blocks = new ArrayList<>();

  /** Appends unsigned blocks to a chain, and returns the end of the chain. */
  private Optional<Block> addUnsigned(SigningKey key, Optional<Block> back, int count) {
    Optional<Block> end = back;
    for (int i = 0; i < count; i++) {
      end = Optional.of(next(key, end));
      blocks.add(new SignedBlock(end.orElseThrow(), Optional.empty()));
    }
    return end;
  }

  private Optional<Block> addSigned(SigningKey key, Optional<Block> back) {
    Block block = next(key, back);
    blocks.add(SignedBlock.sign(block, key));
    return Optional.of(block);
  }

  private Block next(SigningKey key, Optional<Block> back) {
    byte[] payload = {(byte) blocks.size()};
    return Block.append(AuthorId.of(key.publicKey()), DOCUMENT, back, List.of(), 1, payload);
  }

  private boolean isAccepted() {
    try {
      SignatureVerifier verifier = new SignatureVerifier();
      blocks.forEach(verifier::add);
      verifier.finish();
      return true;
    } catch (MalformedException e) {
      return false;
    }
  }

  @Property(tries = 100)
  void twoChains_areAcceptedIfEachBlockHasANearSignature(@ForAll long seed) {
    Random random = new Random(seed);
    blocks.clear();
    List<SigningKey> keys = List.of(ANN, BOB);
    List<Optional<Block>> ends = new ArrayList<>(List.of(Optional.empty(), Optional.empty()));
    int[] unsigned = new int[2];
    boolean isWithinLimit = true;
    for (int step = random.nextInt(6); step >= 0; step--) {
      int author = random.nextInt(4) / 3;
      int count = random.nextInt(2) * (SignedBlock.UNSIGNED_MAX - 1) + random.nextInt(3);
      ends.set(author, addUnsigned(keys.get(author), ends.get(author), count));
      unsigned[author] += count;
      isWithinLimit &= unsigned[author] <= SignedBlock.UNSIGNED_MAX;
      if (random.nextInt(4) > 0) {
        ends.set(author, addSigned(keys.get(author), ends.get(author)));
        unsigned[author] = 0;
      }
    }
    assertThat(isAccepted()).isEqualTo(isWithinLimit && unsigned[0] + unsigned[1] == 0);
  }

  @Example
  void fork_needsASignatureOnEachBranch() {
    Optional<Block> shared = addUnsigned(ANN, Optional.empty(), 2);
    Optional<Block> branch = addUnsigned(ANN, shared, 1);
    addSigned(ANN, addUnsigned(ANN, shared, 1));
    assertThat(isAccepted()).isFalse();
    addSigned(ANN, branch);
    assertThat(isAccepted()).isTrue();
  }

  @Example
  void signatureOfAnotherAuthor_authenticatesNoBlock() {
    Block ann = addUnsigned(ANN, Optional.empty(), 1).orElseThrow();
    Block bob =
        Block.of(
            new BlockFields(
                AuthorId.of(BOB.publicKey()),
                Optional.of(ann.cid()),
                List.of(),
                DOCUMENT,
                2,
                2,
                1,
                new byte[0],
                List.of(),
                2,
                Block.TYPE_OPS));
    blocks.add(SignedBlock.sign(bob, BOB));
    assertThat(isAccepted()).isFalse();
  }
}
