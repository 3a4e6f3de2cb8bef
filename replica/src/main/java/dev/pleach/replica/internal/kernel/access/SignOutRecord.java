package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores that this device has signed out. The member log alone is not enough: the device of a
 * removed member cannot write its removal, and a concurrent removal of the member voids the entry.
 * The device would then return when its member is reinstated. The same record stores a {@link
 * Resignation} while its entries wait. Must be used only on the engine thread.
 */
public final class SignOutRecord {
  private static final int JOIN_BYTES = 32;

  private final Store store;
  private final String name;
  private final String replacedPrefix;
  private final PublicKey self;
  private final AcceptedInvites invites;

  SignOutRecord(Store store, ScopeId logScope, PublicKey self, AcceptedInvites invites) {
    this.store = store;
    this.name = StoreSchema.Records.SIGN_OUTS + logScope.hex();
    this.replacedPrefix = StoreSchema.Records.REPLACED_JOINS + logScope.hex() + "/";
    this.self = self;
    this.invites = invites;
  }

  /** Records durably that a sign-in has ended, unless the log keeps this device as an owner. */
  public void put(Cid join) {
    store.commit(Batch.ofStates(List.of(StateRecord.put(name, join.digest().bytes()))));
  }

  /**
   * Returns the records for a resignation from the current sign-in, with or without its entries.
   */
  public List<StateRecord> recordsOf(MemberState state, Resignation resignation, boolean waits) {
    Optional<Cid> join = new Accounts(state).joinOf(self);
    if (waits) {
      return List.of(StateRecord.put(name, resignation.encode(join.orElseThrow())));
    }
    if (resignation.signsOut() && join.isPresent()) {
      byte[] digest = join.get().digest().bytes();
      return List.of(StateRecord.put(name, Arrays.copyOf(digest, JOIN_BYTES + 1)));
    }
    return findWaiting(state).isPresent() ? List.of(StateRecord.delete(name)) : List.of();
  }

  /** Returns the resignation whose entries this device has not written yet. */
  Optional<Resignation> findWaiting(MemberState state) {
    return new Accounts(state)
        .joinOf(self)
        .flatMap(this::read)
        .filter(record -> record.length > JOIN_BYTES + 1)
        .map(Resignation::decode);
  }

  /** Returns the record, unless the record belongs to another sign-in. */
  private Optional<byte[]> read(Cid join) {
    return store
        .states()
        .get(name)
        .filter(record -> Arrays.equals(Arrays.copyOf(record, JOIN_BYTES), join.digest().bytes()));
  }

  boolean exists() {
    return store.states().get(name).isPresent();
  }

  /** Records durably that another invite replaces an unconfirmed join, which a peer may have. */
  public void putReplaced(Cid join) {
    store.commit(
        Batch.ofStates(
            List.of(StateRecord.put(replacedPrefix + join.digest().hex(), new byte[] {1}))));
  }

  /** Returns the joins that {@link #putReplaced} has recorded. */
  List<Cid> replacedJoins() {
    List<Cid> joins = new ArrayList<>();
    store
        .states()
        .forEach(
            replacedPrefix,
            (key, _) ->
                joins.add(Cid.ofBlock(Digest.parse(key.substring(replacedPrefix.length())))));
    return joins;
  }

  /**
   * Returns true if the log lists this device as active in a sign-in that has ended. Call this
   * method only if {@link #findWaiting} is empty.
   */
  boolean isPending(MemberState state) {
    return new Accounts(state)
        .joinOf(self)
        .filter(join -> hasEnded(join, state) || isReplaced(join, state))
        .isPresent();
  }

  /** The owner whose sign-out an earlier release has stored may have used the device since. */
  private boolean hasEnded(Cid join, MemberState state) {
    return read(join)
        .filter(record -> record.length > JOIN_BYTES || !state.ownerDevices().contains(self))
        .isPresent();
  }

  /**
   * Returns true if this device is active with a replaced join, has not recovered, and no invite
   * since then is known to be for the same account.
   */
  boolean isReplacedByOtherAccount(MemberState state) {
    Accounts accounts = new Accounts(state);
    return accounts.joinOf(self).filter(this::wasReplaced).isPresent()
        && !accounts.hasRecovered(self)
        && invites.all().stream()
            .noneMatch(invite -> accounts.idOfInvite(invite.secret()).equals(accounts.idOf(self)));
  }

  private boolean wasReplaced(Cid join) {
    return store.states().get(replacedPrefix + join.digest().hex()).isPresent();
  }

  /** Returns true if a replaced join has won against the later join for another account. */
  private boolean isReplaced(Cid join, MemberState state) {
    if (!wasReplaced(join) || state.ownerDevices().stream().allMatch(self::equals)) {
      return false;
    }
    Accounts accounts = new Accounts(state);
    return invites.all().stream()
        .map(AcceptedInvites.Invite::secret)
        .anyMatch(
            secret ->
                accounts.isInviteUsedBy(secret, self)
                    && !accounts.idOfInvite(secret).equals(accounts.idOf(self)));
  }
}
