package dev.pleach.simulator.internal.workload;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Generates the blocks of a document without an engine. The authors add to a counter in round-robin
 * order. Most blocks depend on all current heads, and some blocks are concurrent.
 *
 * <p>The generator signs the blocks whose signatures a store would have after receiving packs: the
 * last block of each author in every thousand blocks. In a history with sparse signatures, the
 * generator signs every n-th block and the last block of each author.
 */
public final class DocumentHistoryGenerator {
  private static final double CONCURRENT_PROBABILITY = 0.1;
  private static final int SIGNED_EVERY = 1_000;
  private static final List<Payload> ADDITIONS =
      IntStream.rangeClosed(1, 100).mapToObj(DocumentHistoryGenerator::addition).toList();

  private final DocumentName name;
  private final List<SigningKey> authors;
  private final Map<Cid, Block> heads = new LinkedHashMap<>();
  private final Map<AuthorId, Block> latestByAuthor = new HashMap<>();
  private final SeededRandom random;
  private final int signatureInterval;

  public DocumentHistoryGenerator(
      DocumentName name, List<SigningKey> authors, SeededRandom random) {
    this(name, authors, random, 0);
  }

  /** Creates a generator that signs every {@code signatureInterval}-th block of each author. */
  public DocumentHistoryGenerator(
      DocumentName name, List<SigningKey> authors, SeededRandom random, int signatureInterval) {
    this.name = name;
    this.authors = List.copyOf(authors);
    this.random = random;
    this.signatureInterval = signatureInterval;
  }

  private static Payload addition(int amount) {
    return DocumentEditor.on(DocumentCrdt.MAP.empty())
        .addToCounter(Path.of("count"), amount)
        .finish();
  }

  /** Generates the given number of author keys. */
  public static List<SigningKey> generateAuthorKeys(int count, SeededRandom random) {
    List<SigningKey> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(ApiBridge.generateKey(random));
    }
    return keys;
  }

  public DocumentName name() {
    return name;
  }

  /**
   * Returns a copy of this generator that continues the history independently, with another source
   * of randomness.
   */
  public DocumentHistoryGenerator branch(SeededRandom branchRandom) {
    DocumentHistoryGenerator copy =
        new DocumentHistoryGenerator(name, authors, branchRandom, signatureInterval);
    copy.heads.putAll(heads);
    copy.latestByAuthor.putAll(latestByAuthor);
    return copy;
  }

  /**
   * Appends blocks, using the writers in round-robin order.
   *
   * @param writers the indexes of the authors who write
   */
  public List<SignedBlock> appendBlocks(int blocks, List<Integer> writers) {
    List<Block> appended = new ArrayList<>(blocks);
    for (int i = 0; i < blocks; i++) {
      SigningKey key = authors.get(writers.get(i % writers.size()));
      appended.add(append(AuthorId.of(key.publicKey())));
    }
    return sign(appended);
  }

  private Block append(AuthorId author) {
    List<Block> parents = new ArrayList<>(heads.values());
    if (parents.size() > 1
        && (parents.size() > Block.LINKS_MAX || random.chance(CONCURRENT_PROBABILITY))) {
      parents = List.of(random.pick(parents));
    }
    Payload payload = random.pick(ADDITIONS);
    Block block =
        Block.append(
            author,
            name.documentId(),
            Optional.ofNullable(latestByAuthor.get(author)),
            random.chance(CONCURRENT_PROBABILITY) && latestByAuthor.containsKey(author)
                ? List.of()
                : parents,
            payload.opCount(),
            payload.bytes());
    block.links().forEach(heads::remove);
    heads.put(block.cid(), block);
    latestByAuthor.put(author, block);
    return block;
  }

  private List<SignedBlock> sign(List<Block> appended) {
    Map<AuthorId, SigningKey> keys = new HashMap<>();
    authors.forEach(key -> keys.put(AuthorId.of(key.publicKey()), key));
    Set<AuthorId> signedAuthors = new HashSet<>();
    List<SignedBlock> signed = new ArrayList<>(appended.size());
    for (int i = appended.size() - 1; i >= 0; i--) {
      Block block = appended.get(i);
      SigningKey key = keys.get(block.author());
      signed.add(
          key != null && (signedAuthors.add(block.author()) || isAtSignatureInterval(block))
              ? SignedBlock.sign(block, key)
              : new SignedBlock(block, Optional.empty()));
      if (signatureInterval == 0 && i % SIGNED_EVERY == 0) {
        signedAuthors.clear();
      }
    }
    Collections.reverse(signed);
    return signed;
  }

  private boolean isAtSignatureInterval(Block block) {
    return signatureInterval > 0 && block.seq() % signatureInterval == 0;
  }
}
