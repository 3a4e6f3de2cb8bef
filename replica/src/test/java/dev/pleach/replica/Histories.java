package dev.pleach.replica;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Builds signed histories for tests, with keys that are derived from small author numbers. */
public final class Histories {
  public static final ScopeSecret SECRET = DatabaseId.of(new byte[32]).scopeSecret("tests");
  public static final DocumentName NAME = name("doc");

  /**
   * Caches the keys, because creating a key costs as much as signing and tests reuse the same keys.
   */
  private static final Map<Integer, SigningKey> KEYS = new ConcurrentHashMap<>();

  private final DocumentName name;
  private final Map<Integer, Block> newest = new HashMap<>();

  public Histories(DocumentName name) {
    this.name = name;
  }

  public static DocumentName name(String id) {
    return new DocumentName(
        ScopeMembership.open(SECRET).scopeId(),
        1,
        Digest.sha256(id.getBytes(StandardCharsets.UTF_8)));
  }

  public static SigningKey key(int author) {
    return KEYS.computeIfAbsent(author, Histories::createKey);
  }

  private static SigningKey createKey(int author) {
    byte[] seed = new byte[32];
    seed[0] = (byte) author;
    seed[1] = (byte) (author >> 8);
    return SigningKey.ofSeed(seed);
  }

  public static AuthorId author(int author) {
    return AuthorId.of(key(author).publicKey());
  }

  /**
   * Creates the author's next block, which links to the author's latest block and to the given
   * parents.
   */
  public SignedBlock next(int author, SignedBlock... parents) {
    List<Block> parentBlocks = List.of(parents).stream().map(SignedBlock::block).toList();
    Block block =
        Block.append(
            author(author),
            name.documentId(),
            Optional.ofNullable(newest.get(author)),
            parentBlocks,
            0,
            new byte[] {0, 0});
    newest.put(author, block);
    return SignedBlock.sign(block, key(author));
  }
}
