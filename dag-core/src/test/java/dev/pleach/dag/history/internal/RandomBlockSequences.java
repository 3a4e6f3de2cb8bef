package dev.pleach.dag.history.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Generates sequences of blocks of one document. The sequences cover all valid forms, and some
 * forms that only a malicious peer would write.
 */
final class RandomBlockSequences {
  static final DocumentId DOCUMENT = document(1);

  /**
   * Payloads of type 0, each preceded by its number of ops. The golden files of the crdt module
   * contain the same payloads.
   */
  private static final List<String> PAYLOADS =
      List.of(
          "0 ",
          "3 01ac026ec3a9f09f9880",
          "3 0205",
          "3 0305",
          "1 00010202100202010000000766506c65616368000800657469746c6504",
          "3 000304061011110207010000000c182901fbbfe00000000000000006006361676505",
          "3 0003040612000104060001000000000665746f646f7300080065746f646f7302",
          "6 0005060a00d0001090060a0101020301030400010202020007f607617882f5a000110065746f646f73"
              + "02018200010102617404",
          "2 000203041010030402040000000201f600180065746f646f7302018201000501820219012c01036174"
              + "0440ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb3e23e8160039594a"
              + "33894f6564e1b1348bbd7a0088d42c4acb73eeaed59c009d",
          "9 0005060ac8c8c0c1c8020b01060a1400000100060a0201020301000007616263f09f98800700646e6f"
              + "746503",
          "3 00020304d1910304010103040401020202000a6372656464626c75650000080065746f646f7302",
          "300 00ac0203d9040003d90400",
          "3 0003040611121104060101020000000e42010261783b7fffffffffffffff00080061730700616306",
          "1 00010202340202010000040105000002418000070064747265650c20ca978112ca1bbdcafac231b39a"
              + "23dc4da786eff8147c4e72b9807785afee48bb",
          "1 00010202d4020201020208020209000564626f6c64000700646e6f746503");

  static final List<SignedBlock> GOLDEN = golden();

  private RandomBlockSequences() {}

  static DocumentId document(int number) {
    return DocumentId.of(Digest.sha256(new byte[] {(byte) number}).bytes());
  }

  static AuthorId author(int number) {
    return AuthorId.of(Digest.sha256(new byte[] {(byte) number}).bytes());
  }

  /**
   * Returns one block for each sample payload, written by two alternating authors, followed by a
   * fork that uses all rare features.
   */
  private static List<SignedBlock> golden() {
    List<Block> blocks = new ArrayList<>();
    for (int i = 0; i < PAYLOADS.size(); i++) {
      Optional<Block> back = i < 2 ? Optional.empty() : Optional.of(blocks.get(i - 2));
      List<Block> parents = i % 3 == 2 ? List.of(blocks.get(i - 1)) : List.of();
      String[] sample = PAYLOADS.get(i).split(" ", 2);
      blocks.add(
          Block.append(
              author(i % 2),
              DOCUMENT,
              back,
              parents,
              Integer.parseInt(sample[0]),
              HexFormat.of().parseHex(sample[1])));
    }
    Cid external = Cid.ofDagCbor(new byte[] {1});
    blocks.add(
        Block.of(
            new BlockFields(
                author(0),
                Optional.of(blocks.get(0).cid()),
                List.of(external),
                DOCUMENT,
                1_000,
                2_000,
                3,
                new byte[] {9, 8, 7},
                List.of(external),
                2,
                128)));
    Signature signature = Signature.of(Arrays.copyOf(new byte[] {1, 2, 3}, Signature.BYTES));
    List<SignedBlock> signed = new ArrayList<>();
    for (Block block : blocks) {
      boolean isSigned = blocks.size() - signed.size() <= 2;
      signed.add(new SignedBlock(block, isSigned ? Optional.of(signature) : Optional.empty()));
    }
    return signed;
  }

  static List<SignedBlock> generate(Random random) {
    List<SignedBlock> all = generate(random, random.nextInt(40));
    // Drop a prefix, so that some blocks depend on blocks outside the list.
    return all.subList(all.isEmpty() ? 0 : random.nextInt(all.size()), all.size());
  }

  private static List<SignedBlock> generate(Random random, int count) {
    List<Block> blocks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      AuthorId author = author(random.nextInt(3));
      List<Block> own = blocks.stream().filter(block -> block.author().equals(author)).toList();
      boolean isFork = random.nextInt(8) == 0;
      Optional<Block> back =
          own.isEmpty()
              ? Optional.empty()
              : Optional.of(own.get(isFork ? random.nextInt(own.size()) : own.size() - 1));
      List<Block> parents = new ArrayList<>();
      for (int p = random.nextInt(4) - 1; p > 0 && !blocks.isEmpty(); p--) {
        parents.add(blocks.get(Math.max(0, blocks.size() - 1 - random.nextInt(6))));
      }
      blocks.add(block(random, author, back, parents));
    }
    List<SignedBlock> signed = new ArrayList<>();
    for (Block block : blocks) {
      signed.add(new SignedBlock(block, signature(random)));
    }
    return signed;
  }

  private static Block block(
      Random random, AuthorId author, Optional<Block> back, List<Block> parents) {
    String[] sample = PAYLOADS.get(random.nextInt(PAYLOADS.size())).split(" ", 2);
    byte[] payload = HexFormat.of().parseHex(sample[1]);
    int ops = random.nextInt(8) == 0 ? random.nextInt(65_536) : Integer.parseInt(sample[0]);
    if (random.nextInt(4) == 0) {
      payload = corrupt(random, payload);
    }
    Block valid = Block.append(author, DOCUMENT, back, parents, ops, payload);
    return random.nextInt(6) == 0 ? withUnusualFields(random, valid) : valid;
  }

  private static byte[] corrupt(Random random, byte[] payload) {
    byte[] corrupted = Arrays.copyOf(payload, random.nextInt(payload.length + 3));
    for (int i = random.nextInt(3); i > 0 && corrupted.length > 0; i--) {
      corrupted[random.nextInt(corrupted.length)] = (byte) random.nextInt(256);
    }
    return corrupted;
  }

  /**
   * Returns a copy of the block with random authority heads, a random payload type, and a height,
   * Lamport number and sequence number that may be inconsistent with its links.
   */
  private static Block withUnusualFields(Random random, Block block) {
    boolean isFirst = block.back().isEmpty();
    List<Cid> authority = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      authority.add(Cid.ofDagCbor(new byte[] {(byte) i}));
    }
    return Block.of(
        new BlockFields(
            block.author(),
            block.back(),
            authority.stream().sorted().toList(),
            DOCUMENT,
            random.nextBoolean() ? block.height() : 1 + random.nextLong(Block.COUNT_MAX),
            random.nextBoolean() ? block.lamport() : 1 + random.nextLong(Block.COUNT_MAX),
            block.opCount(),
            block.payload(),
            block.parents(),
            isFirst || random.nextBoolean() ? block.seq() : 2 + random.nextLong(1_000),
            random.nextBoolean() ? random.nextInt(4) : random.nextLong(Long.MAX_VALUE)));
  }

  private static Optional<Signature> signature(Random random) {
    byte[] bytes = new byte[Signature.BYTES];
    random.nextBytes(bytes);
    return random.nextInt(4) == 0 ? Optional.of(Signature.of(bytes)) : Optional.empty();
  }
}
