package dev.pleach.replica.internal.scope;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.Thresholds;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the blocks of documents, and decrypts them. Must be used only on the engine thread. */
public final class HistoryReader {
  private final LocalStore local;
  private final Scopes scopes;

  public HistoryReader(LocalStore local, Scopes scopes) {
    this.local = local;
    this.scopes = scopes;
  }

  public Thresholds thresholds() {
    return local.thresholds();
  }

  /** Returns the access rules of a document's scope. A document that is not stored has no rules. */
  public ScopeAccess access(DocumentId document) {
    return local.name(document).map(name -> scopes.access(name.scope())).orElse(ScopeAccess.PUBLIC);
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
    return scopes.access(scope);
  }

  /** Returns an opener for use until the store changes. */
  public BlockOpener opener(ScopeId scope) {
    return new BlockOpener(local.purges(), scope, scopes.access(scope));
  }

  /** Returns the readable view of one stored block. */
  public Block read(DocumentName name, Cid cid) {
    return opener(name.scope()).open(local.blocks().require(name.documentId(), cid).block());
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
  public Set<Cid> withRevokedStubs(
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
        .filter(any -> local.mayHaveStubs())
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
    ScopeAccess access = scopes.access(name.scope());
    List<Block> headers = headersOfRevokedAuthors(name.documentId(), access);
    Set<Cid> revoked = access.excludedBlocks(headers);
    Map<Cid, Role> roles = access.reducedRoles(headers);
    local
        .blocks()
        .forEachPage(
            name.documentId(),
            page -> {
              Set<Cid> violations = access.ruleViolations(page, roles);
              visitor.visit(page, cid -> revoked.contains(cid) || violations.contains(cid));
            });
  }

  /**
   * Whether a block is revoked depends on the later blocks of its chain, which may be on any page.
   */
  private List<Block> headersOfRevokedAuthors(DocumentId document, ScopeAccess access) {
    if (access == ScopeAccess.PUBLIC
        || local.rows().tips(document).stream()
            .allMatch(tip -> access.isFullyAuthorized(tip.author()))) {
      return List.of();
    }
    List<Block> headers = new ArrayList<>();
    local
        .blocks()
        .forEachPage(
            document,
            page ->
                page.stream()
                    .filter(block -> !access.isFullyAuthorized(block.author()))
                    .forEach(block -> headers.add(block.toStub())));
    return headers;
  }
}
