package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.RuleDecision;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the blocks of one scope that a change of rules binds although their authors had not
 * received the change. A listed block stands for all earlier blocks of its chain. Must be used only
 * on the engine thread.
 */
public final class LaterRules {
  /**
   * A change of rules that has listings.
   *
   * @param since the rows of this change, followed by the rows of each later change
   */
  record Change(RuleDecision decision, List<RuleRecords> since) {
    /** Returns true if this change forbids a write, and no later change has allowed the write. */
    boolean forbids(ScopeId scope, DocumentId document, Predicate<RuleRecords> isViolated) {
      return isViolated.test(since.get(0))
          && since.stream()
              .skip(1)
              .filter(one -> one.hasRowFor(scope, document))
              .allMatch(isViolated);
    }
  }

  private final LocalMemberLog log;
  private final ScopeId scope;
  private final LocalStore local;
  private final Map<AuthorId, List<Change>> byAuthor = new HashMap<>();

  /** The documents with a block that is forbidden until a listed block of its chain arrives. */
  private final Set<DocumentId> withUnlistedBlocks = new HashSet<>();

  /** The kept blocks of the last document, whose blocks are checked page by page. */
  private final Map<Change, Set<Cid>> lastKept = new HashMap<>();

  private @Nullable DocumentId lastDocument;
  private @Nullable MemberState cachedState;
  private List<Change> changes = List.of();

  LaterRules(LocalMemberLog log, ScopeId scope, LocalStore local) {
    this.log = log;
    this.scope = scope;
    this.local = local;
  }

  @SuppressWarnings("ReferenceEquality") // every change of the log creates a new state
  private List<Change> changesFor(AuthorId author) {
    if (cachedState != log.state()) {
      cachedState = log.state();
      changes = RuleRecords.of(cachedState).changesOf(scope);
      byAuthor.clear();
      lastKept.clear();
    }
    return changes.isEmpty()
        ? changes
        : byAuthor.computeIfAbsent(
            author, _ -> changes.stream().filter(one -> one.decision.mayBind(author)).toList());
  }

  /** Returns the changes and listings that may bind an author. The set is usually empty. */
  public Set<Cid> entriesFor(AuthorId author) {
    Set<Cid> entries = new TreeSet<>();
    changesFor(author).forEach(one -> entries.addAll(one.decision.entries()));
    return entries;
  }

  /** Returns the changes that may bind an author, and that a state of the member log lacks. */
  List<Change> missedAt(List<Cid> heads, AuthorId author) {
    List<Change> missed = changesFor(author);
    if (missed.isEmpty() || !log.log().knows(heads)) {
      return missed;
    }
    List<Cid> known =
        log.log().at(heads).extensions(Extension.Type.RULES).stream()
            .map(Extension::entry)
            .toList();
    return missed.stream().filter(one -> !known.contains(one.decision.change())).toList();
  }

  private List<Change> missedBy(Block block) {
    return missedAt(block.fields().authority(), block.author());
  }

  /** Returns true if the author of a block had not received a change that may bind the author. */
  public boolean hasMissedChange(Block block) {
    return !missedBy(block).isEmpty();
  }

  /**
   * Returns a test of whether a change binds a block that has missed the change.
   *
   * @param blocks the blocks of one document that will be tested, which need not be stored
   */
  BiPredicate<Change, Block> bindsAmong(List<Block> blocks) {
    Set<Change> searched = new HashSet<>();
    return (change, block) -> {
      DocumentId document = block.document();
      Seen listed = change.decision.kept(scope, _ -> true);
      if (!document.equals(lastDocument)) {
        lastDocument = document;
        lastKept.clear();
      }
      if (listed.names(block.cid()) || isKept(change, block)) {
        return false;
      }
      if (searched.add(change)) {
        List<Block> all = headersOf(document);
        all.addAll(blocks);
        lastKept.put(change, findKept(listed, all));
      }
      if (isKept(change, block)) {
        return false;
      }
      withUnlistedBlocks.add(document);
      return true;
    };
  }

  private boolean isKept(Change change, Block block) {
    return lastKept.getOrDefault(change, Set.of()).contains(block.cid());
  }

  private List<Block> headersOf(DocumentId document) {
    List<Block> headers = new ArrayList<>();
    if (local.rows().entry(document).isPresent()) {
      local.blocks().forEachPage(document, page -> page.forEach(one -> headers.add(one.toStub())));
    }
    return headers;
  }

  private static Set<Cid> findKept(Seen listed, List<Block> blocks) {
    Map<Cid, Optional<Cid>> backs = new HashMap<>();
    blocks.forEach(block -> backs.put(block.cid(), block.back()));
    Set<Cid> kept = new HashSet<>();
    for (Cid block : backs.keySet()) {
      Optional<Cid> next = Optional.of(block).filter(listed::names);
      while (next.isPresent() && kept.add(next.get())) {
        next = backs.getOrDefault(next.get(), Optional.empty());
      }
    }
    return kept;
  }

  /**
   * Returns true if a change binds a stored block that has missed the change. Reads no payload, so
   * the result is equal on a relay.
   *
   * @param isIncluded selects the listings that count
   */
  public boolean bindsAny(
      DocumentId document, Predicate<AuthorId> isSelected, Predicate<Cid> isIncluded) {
    Set<Change> relevant = new HashSet<>();
    for (Tip tip : local.rows().tips(document)) {
      if (isSelected.test(tip.author())) {
        changesFor(tip.author()).stream()
            .filter(change -> !change.decision.kept(scope, isIncluded).names(tip.cid()))
            .forEach(relevant::add);
      }
    }
    List<Block> headers = relevant.isEmpty() ? List.of() : headersOf(document);
    return relevant.stream()
        .anyMatch(
            change -> {
              Set<Cid> kept = findKept(change.decision.kept(scope, isIncluded), headers);
              return headers.stream()
                  .filter(block -> isSelected.test(block.author()) && !kept.contains(block.cid()))
                  .anyMatch(block -> missedBy(block).contains(change));
            });
  }

  /** Returns true if a change binds a stored block of an author that has missed the change. */
  public boolean bindsAny(DocumentId document, AuthorId author) {
    return !changesFor(author).isEmpty()
        && !local.corruption().isCorrupt(document)
        && bindsAny(document, author::equals, _ -> true);
  }

  /** Returns true if a new block may give effect to an earlier block of its chain. */
  boolean listsEarlierBlocks(Block block) {
    return hasUnlistedBlocks(block.document())
        && changesFor(block.author()).stream()
            .map(one -> one.decision.kept(scope, _ -> true))
            .anyMatch(listed -> !listed.isAll() && listed.names(block.cid()));
  }

  boolean hasUnlistedBlocks(DocumentId document) {
    return withUnlistedBlocks.contains(document);
  }

  void clearUnlistedBlocks(DocumentId document) {
    withUnlistedBlocks.remove(document);
  }
}
