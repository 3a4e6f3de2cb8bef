package dev.pleach.benchmark.peers;

import dev.pleach.dag.block.Block;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;

/**
 * Computes the SHA-256 digest of every block of a history, from bytes that were encoded in advance.
 * The time is a lower bound for any receiver that verifies the hash links of these blocks.
 */
final class HashWork implements PleachPeer.Work {
  private final MessageDigest sha256;
  private final List<byte[]> encodedBlocks;
  private final byte[] lastDigest;
  private final String text;

  HashWork(History history) {
    List<Block> blocks = HistoryBlocks.of(history);
    encodedBlocks = blocks.stream().map(Block::bytes).toList();
    lastDigest = blocks.get(blocks.size() - 1).cid().digest().bytes();
    text = history.text();
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK must provide SHA-256", e);
    }
  }

  /** Returns the expected text without merging, or an empty text if the last digest is wrong. */
  @Override
  public String run() {
    byte[] digest = {};
    for (byte[] block : encodedBlocks) {
      digest = sha256.digest(block);
    }
    return Arrays.equals(digest, lastDigest) ? text : "";
  }

  @Override
  public long storedBytes() {
    return encodedBlocks.stream().mapToLong(block -> block.length).sum();
  }
}
