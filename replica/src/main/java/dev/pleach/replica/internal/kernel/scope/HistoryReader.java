package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.crdt.DeleteOverride;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.replica.internal.kernel.access.RightsSnapshot;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.OrdinalReader;
import dev.pleach.replica.internal.kernel.store.PackRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the blocks of documents, and decrypts them. Must be used only on the engine thread. */
public final class HistoryReader {
  private final LocalStore local;
  private final Function<ScopeId, ScopeAccess> accessOf;

  public HistoryReader(LocalStore local, Scopes scopes) {
    this(local, scopes::access);
  }

  private HistoryReader(LocalStore local, Function<ScopeId, ScopeAccess> accessOf) {
    this.local = local;
    this.accessOf = accessOf;
  }

  /** Returns a reader for one scope that applies earlier rights, for use in the current task. */
  public HistoryReader withRights(ScopeId scope, RightsSnapshot rights) {
    ScopeAccess earlier = access(scope).withRights(rights);
    return new HistoryReader(local, _ -> earlier);
  }

  public LocalStore local() {
    return local;
  }

  public Thresholds thresholds() {
    return local.thresholds();
  }

  /** Returns the access rules of a document's scope. A document that is not stored has no rules. */
  public ScopeAccess access(DocumentId document) {
    return local.name(document).map(name -> access(name.scope())).orElse(ScopeAccess.PUBLIC);
  }

  /** Returns all stored blocks in causal order. A block stays encrypted if its key is missing. */
  public List<Block> read(DocumentId document) {
    return local.name(document).map(name -> read(name, List.<Block>of())).orElse(List.of());
  }

  /**
   * Returns the result of {@link #read(DocumentId)}, followed by blocks that are not stored yet.
   */
  public List<Block> read(DocumentName name, List<Block> pending) {
    return Stream.concat(local.blocks().history(name.documentId()).stream(), pending.stream())
        .map(opener(name.scope())::open)
        .toList();
  }

  /**
   * Returns true if this device has ever removed documents of a scope that peers may still have.
   */
  public boolean hasDiscardedDocuments(ScopeId scope) {
    return local.tombstones().removals(scope).discards() > 0;
  }

  /** Returns the access rules of a scope. */
  public ScopeAccess access(ScopeId scope) {
    return accessOf.apply(scope);
  }

  /** Returns an opener for use until the store changes. */
  public BlockOpener opener(ScopeId scope) {
    return new BlockOpener(local.purges(), scope, access(scope));
  }

  /** Returns the readable view of one stored block. */
  public Block read(DocumentName name, Cid cid) {
    return opener(name.scope()).open(local.blocks().require(name.documentId(), cid).block());
  }

  /**
   * Returns the blocks of an author with a sequence number, without those of the additional chains
   * that only restore the document.
   */
  public List<Cid> editsAt(DocumentName name, AuthorId author, long seq) {
    List<Cid> all = local.rows().blocksAt(name.documentId(), author, seq);
    return all.size() < 2
        ? all
        : all.stream().filter(cid -> !DeleteOverride.isOverride(read(name, cid))).toList();
  }

  /** Visits the readable views of all blocks in causal order, without retaining them. */
  public void forEach(DocumentName name, Consumer<Block> visitor) {
    BlockOpener opener = opener(name.scope());
    local
        .blocks()
        .forEachPage(
            name.documentId(), page -> page.forEach(block -> visitor.accept(opener.open(block))));
  }

  /** Returns the blocks of a document that a function selects, together with its revoked stubs. */
  private Set<Cid> withRevokedStubs(
      DocumentId document, BiFunction<ScopeAccess, List<Block>, Set<Cid>> selection) {
    List<Block> history = local.blocks().history(document);
    Set<Cid> found = new HashSet<>(selection.apply(access(document), history));
    local
        .name(document)
        .ifPresent(
            name ->
                history.stream()
                    .filter(opener(name.scope())::isRevokedStub)
                    .forEach(stub -> found.add(stub.cid())));
    return found;
  }

  /** Returns the author of the purge of each stub of a document. */
  public Map<Cid, AuthorId> purgers(DocumentId document) {
    Map<Cid, AuthorId> found = new HashMap<>();
    local
        .name(document)
        .filter(_ -> local.mayHaveStubs())
        .map(name -> opener(name.scope()))
        .ifPresent(
            opener ->
                local
                    .blocks()
                    .forEachPage(
                        document,
                        page ->
                            page.forEach(
                                block ->
                                    opener
                                        .purgerOf(block)
                                        .ifPresent(author -> found.put(block.cid(), author)))));
    return found;
  }

  /** Receives a part of a history. */
  public interface PageVisitor {
    /**
     * Receives stored blocks in causal order.
     *
     * @param isExcluded tests whether one of these blocks has no effect on this device
     */
    void visit(List<Block> page, Predicate<Cid> isExcluded);
  }

  /** Visits all stored blocks in pages of limited size. */
  public void forEachPage(DocumentName name, PageVisitor visitor) {
    forEachPage(name, pages -> local.blocks().forEachPage(name.documentId(), pages), visitor);
  }

  /**
   * Whether a block is revoked depends on the later blocks of its chain, which may be on any page.
   */
  private void forEachPage(
      DocumentName name, Consumer<Consumer<List<Block>>> source, PageVisitor visitor) {
    List<Block> headers = new ArrayList<>();
    if (hasRestrictedAuthor(name)) {
      source.accept(page -> headers.addAll(restrictedHeaders(name, page)));
    }
    Exclusions exclusions = exclusions(name, headers);
    source.accept(page -> visitor.visit(page, exclusions.among(page)));
  }

  /**
   * Visits the blocks that have arrived after a number of blocks. Returns false, and visits
   * nothing, if the order of arrival is unknown.
   */
  public boolean forEachPageAfter(DocumentName name, long skipped, PageVisitor visitor) {
    OrdinalReader reader = new OrdinalReader(local, name.documentId());
    long last = local.rows().entry(name.documentId()).map(DocumentRows.Entry::ordinal).orElse(0L);
    if (!reader.isOrdered() || last < skipped) {
      return false;
    }
    forEachPage(
        name,
        pages -> {
          long next = skipped + 1;
          while (next <= last) {
            List<Block> page = requireFrom(reader, next);
            pages.accept(page);
            next += page.size();
          }
        },
        visitor);
    return true;
  }

  /** Returns at least the block with an ordinal. */
  public List<Block> requireFrom(OrdinalReader reader, long ordinal) {
    List<Block> page = reader.readFrom(ordinal, PackRules.BLOCKS_MAX);
    if (page.isEmpty()) {
      throw new CorruptDataException(
          "the block with the ordinal " + ordinal + " is missing; run verify");
    }
    return page;
  }

  /** Determines the blocks of one document that have no effect on this device. */
  public record Exclusions(ScopeAccess access, Set<Cid> revoked, Map<Cid, Role> roles) {
    public Predicate<Cid> among(List<Block> page) {
      Set<Cid> violations = access.ruleViolations(page, roles);
      return cid -> revoked.contains(cid) || violations.contains(cid);
    }
  }

  /**
   * Returns the exclusions from some block on, given the {@link #restrictedHeaders} of that block
   * and all later blocks.
   */
  public Exclusions exclusions(DocumentName name, List<Block> headers) {
    ScopeAccess access = access(name.scope());
    return new Exclusions(access, access.excludedBlocks(headers), access.reducedRoles(headers));
  }

  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  public boolean hasRestrictedAuthor(DocumentName name) {
    ScopeAccess access = access(name.scope());
    return access != ScopeAccess.PUBLIC
        && !local.rows().tips(name.documentId()).stream()
            .allMatch(tip -> access.isFullyAuthorized(tip.author()));
  }

  /** Returns the blocks whose authors have lost rights, without their payloads. */
  public List<Block> restrictedHeaders(DocumentName name, List<Block> page) {
    ScopeAccess access = access(name.scope());
    return page.stream()
        .filter(block -> !access.isFullyAuthorized(block.author()))
        .map(Block::toStub)
        .toList();
  }

  public Set<Cid> revokedBlocks(DocumentId document) {
    return withRevokedStubs(document, ScopeAccess::revokedBlocks);
  }

  /** Returns the blocks that are excluded from a document on this device. */
  public Set<Cid> hiddenBlocks(DocumentId document) {
    return withRevokedStubs(document, ScopeAccess::excludedBlocks);
  }
}
