package dev.pleach.replica.internal.kernel.access;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.replica.internal.MemberRule;
import dev.pleach.replica.internal.RulesHandle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides who may read, write and erase in a scope, and encrypts and decrypts the scope's blocks.
 * Must be used only on the engine thread.
 */
public interface ScopeAccess {
  /** The rules of a public database: everyone who has the address may read and write. */
  ScopeAccess PUBLIC = new ScopeAccess() {};

  /** The explanation for a device on which {@link #hasOtherWriteRule} is true. */
  String OTHER_WRITE_RULE =
      "this device's write rule is missing or differs from the recorded write rule of the"
          + " database, so this device may show other documents and does not purge; install the"
          + " same rule, or let an admin call Database.recordWriteRule";

  /** Returns false if the block cannot be validated yet. Such a block is received again later. */
  default boolean canValidate(Block block) {
    return true;
  }

  /** Returns the admission for the blocks of one delivery. */
  default BlockAdmission admission(
      BlockAdmission.Source source, PublicKey sender, List<SignedBlock> delivered) {
    return BlockAdmission.ALL;
  }

  /**
   * Returns false if the block's author was not allowed to write the block. The result is permanent
   * and is the same on every replica.
   */
  default boolean isAllowed(Block block) {
    return true;
  }

  /**
   * Records that an allowed block is about to be written, so that later blocks may depend on it.
   */
  default void onAccepted(Block block) {}

  /** Records that the blocks passed to {@link #onAccepted} may not have been written. */
  default void onWriteFailed() {}

  /**
   * Checks that this device may write now.
   *
   * @throws dev.pleach.replica.NotAllowedException if it may not
   */
  default void requireWrite() {}

  /**
   * Checks that this device has not given up the right to write. The engine's own writes omit this
   * check, because they preserve earlier work.
   *
   * @throws dev.pleach.replica.NotAllowedException if the entry of a {@link Resignation} waits
   */
  default void requireNoResignation() {}

  /** Returns the heads of the member log that a new local block would name. */
  default List<Cid> memberLogHeads() {
    return List.of();
  }

  /**
   * Encrypts a locally created block if the scope is private. Returns the decrypted view, whose
   * {@link Block#stored} form is stored and sent.
   */
  default Block encrypt(Block plain) {
    return plain;
  }

  /**
   * Converts a locally created block of an erasure list or a purge record to the form in which it
   * is stored and sent.
   *
   * @throws dev.pleach.replica.NotAllowedException if this device may not write the erasure
   */
  default Block authorizeErasure(Block block) {
    return block;
  }

  /**
   * Returns a predicate that tests whether a block of the scope's erasure list currently takes
   * effect.
   *
   * @param history supplies all blocks of the list in causal order; called at most once
   */
  default Predicate<Block> erasureFilter(Supplier<List<Block>> history) {
    return _ -> true;
  }

  /**
   * Returns true if the author of a block had the right to erase and purge when writing the block.
   */
  default boolean isFromAdmin(Block block) {
    return true;
  }

  /**
   * Checks that this device may erase and purge now.
   *
   * @throws dev.pleach.replica.NotAllowedException if it may not
   */
  default void requireAdmin() {}

  /** Encrypts the contents of a purge record. */
  default Block encryptPurgeContents(Block plain) {
    return plain;
  }

  /** Returns the blocks of an author that no loss of write access excludes on this device. */
  default Seen visibleWrites(AuthorId author) {
    return Seen.ALL;
  }

  /** Returns true if the member log binds an author to this device. */
  default boolean isLocalAuthor(AuthorId author) {
    return false;
  }

  /** Returns true if an author has lost write access, and a peer is the author's device. */
  default boolean showsRevokedWrites(PublicKey peer, AuthorId author) {
    return false;
  }

  /** Returns true if no block of an author is revoked. */
  default boolean isFullyAuthorized(AuthorId author) {
    return true;
  }

  /**
   * Returns the blocks of a document that a rule rejects. A stub always passes the application's
   * write rule, because its values are blank.
   */
  default Set<Cid> ruleViolations(List<Block> blocks, Map<Cid, Role> reducedRoles) {
    return Set.of();
  }

  /**
   * Returns the role that rules see, for each block that was concurrent with a demotion of its
   * author. The blocks must be given in causal order.
   */
  default Map<Cid, Role> reducedRoles(List<Block> blocks) {
    return Map.of();
  }

  /**
   * Returns false if a purge record is revoked, and no admin has accepted the content of its stubs.
   */
  default boolean trustsStubsOf(Block record) {
    return true;
  }

  /**
   * Returns why a purge record may supply the content of a stub. The result is never {@link
   * StubTrust#LOCAL}.
   *
   * @param view supplies the stub with the ops of the record, or empty if they are unreadable
   */
  default StubTrust trustIn(Block record, Block stub, Supplier<Optional<Block>> view) {
    return StubTrust.ADMIN;
  }

  /** Returns true if this device may write in the scope now. */
  default boolean mayWrite() {
    return true;
  }

  /** Decrypts a block. Returns the block unchanged if this device cannot decrypt it. */
  default Block decrypt(Block block) {
    return block;
  }

  /**
   * Returns the blocks of a document that currently have no effect. The blocks must be given in
   * causal order.
   */
  default Set<Cid> revokedBlocks(List<Block> blocks) {
    return Set.of();
  }

  /**
   * Returns the blocks that this device excludes from the document. If this device loses write
   * access, its own blocks remain visible locally, although they have no effect on other devices.
   */
  default Set<Cid> excludedBlocks(List<Block> blocks) {
    return revokedBlocks(blocks);
  }

  /** Returns true if a stored tip takes effect whatever rights its author has lost. */
  default boolean isIrrevocable(DocumentId document, Tip tip) {
    return false;
  }

  /**
   * Returns a predicate on tips that finds the documents in which changes of this device have no
   * effect. Returns empty if all changes of this device take effect.
   */
  default Optional<BiPredicate<DocumentId, Tip>> revokedLocalTips() {
    return Optional.empty();
  }

  /**
   * Returns true if a block proves that earlier blocks are authorized. Those earlier blocks may
   * already have been merged as unauthorized.
   */
  default boolean authorizesEarlierBlocks(Block block) {
    return false;
  }

  /** Sets an application-defined rule that decides which writes take effect. */
  default void setWriteRule(MemberRule rule) {
    throw new IllegalArgumentException(
        "a write rule requires members, and a public scope has none");
  }

  /**
   * Returns true if a write rule is set. The visible state of a document then does not depend on
   * its heads alone.
   */
  default boolean hasWriteRule() {
    return false;
  }

  /** Returns the version of this device's write rule, in the form that the member log records. */
  default long writeRuleVersion() {
    return RulesHandle.NO_WRITE_RULE;
  }

  /**
   * Returns true if the write rule forbids a block of a document that is not revoked anyway.
   *
   * @param onlyEarlier true to ignore the blocks that were written while the member log recorded
   *     this device's version of the rule
   */
  default boolean violatesWriteRule(List<Block> history, boolean onlyEarlier) {
    return false;
  }

  /** Returns true if a write rule is set, or if the scope has ever had stored rules. */
  default boolean hasRules() {
    return false;
  }

  /** Returns the changes of rules that bind unaware authors, or empty for a public scope. */
  default Optional<LaterRules> laterRules() {
    return Optional.empty();
  }

  /** Returns true if a stored block of an author violates a rule that the author has missed. */
  default boolean violatesLaterRule(DocumentId document, AuthorId author) {
    return false;
  }

  /** Returns true if the member log records a write rule that differs from this device's rule. */
  default boolean hasOtherWriteRule() {
    return false;
  }

  /**
   * Checks the blocks of one local edit together, because any of the blocks may contain the {@code
   * _id}.
   *
   * @param before the state before the edit, for a container document
   * @throws dev.pleach.replica.NotAllowedException if a rule forbids a block
   */
  default void requireAllowedByRules(List<Block> created, Optional<DocumentSnapshot> before) {}

  /** Returns true if a peer may read the documents of the scope. */
  default boolean isReadableBy(PublicKey peer) {
    return true;
  }

  /**
   * Returns true if the scope may be sent to a peer. Any other peer does not learn that this
   * replica has the scope, unless the scope contains a member log.
   */
  default boolean isVisibleTo(PublicKey peer) {
    return true;
  }

  /**
   * Returns the entry that must be added to the member log before this device writes anything else.
   */
  default Optional<PendingMemberEntry> pendingEntry() {
    return Optional.empty();
  }

  /**
   * Returns a value that changes whenever the effect of a document's stored blocks may change, or
   * empty if no value can tell.
   *
   * @param tips supplies the tips of the document
   * @param hasPurges true if the document has purge records, whose effect depends on the rights of
   *     their authors
   */
  default Optional<Value> mergeDependencies(Supplier<List<Tip>> tips, boolean hasPurges) {
    return Optional.of(Value.NULL);
  }

  /**
   * Returns true if the rules were applied to a document while its {@code _id}, the key of a rule,
   * or possibly a listed block was missing.
   */
  default boolean lacksRuleInput(DocumentId document) {
    return false;
  }

  /** Records that a document is merged again because of {@link #authorizesEarlierBlocks}. */
  default void onReauthorized(DocumentId document) {}

  /** Returns the current rights, or empty if the effect of a block never changes. */
  default Optional<RightsSnapshot> rights() {
    return Optional.empty();
  }

  /** Returns the change of rights for which documents are still being reevaluated. */
  default Optional<RightsTransition> transition() {
    return Optional.empty();
  }

  /**
   * Returns false if the stored blocks of a document may have had another effect with earlier
   * rights.
   */
  default boolean hasSameEffect(RightsSnapshot earlier, DocumentId document) {
    return true;
  }

  /**
   * Returns an instance with earlier rights, which is only for merging documents in the current
   * task.
   */
  default ScopeAccess withRights(RightsSnapshot earlier) {
    return this;
  }
}
