package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.BlockDigests;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores the invites that this device has accepted for one private database.
 *
 * <p>Each invite has a state record with the secret (32 bytes) and the name that this device chose
 * for itself. The record stays after the join, because keys may be encrypted only to the secret. A
 * second record contains the heads of the member log (32 bytes each) at the latest presentation of
 * the invite. The second record is absent if the log had no heads.
 *
 * <p>Must be used only on the engine thread.
 */
final class AcceptedInvites {
  private static final int SECRET_BYTES = 32;
  private static final int HEAD_BYTES = 32;

  private final Store store;
  private final String invitePrefix;
  private final String headsPrefix;

  /** All invites, by the SHA-256 of the secret in hexadecimal. */
  private final Map<String, Invite> all = new LinkedHashMap<>();

  /** The invites except those that this device has used up. A shared device has used up many. */
  private final Map<String, Invite> unused = new LinkedHashMap<>();

  /**
   * An accepted invite.
   *
   * @param name the name that this device chose for itself
   * @param heads the heads of the member log when the invite was last presented
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Invite(byte[] secret, String name, List<Cid> heads) {
    /**
     * Returns true if the invite must not take effect any more, because the device had a role at
     * the presentation or afterwards. The entry of the invite counts as known at the presentation,
     * so an invite that was created after a removal also works on a device that has not yet
     * received the removal.
     */
    boolean isObsolete(MemberLog log, PublicKey device) {
      return log.hadRoleSince(device, heads, secret);
    }
  }

  AcceptedInvites(Store store, ScopeId logScope) {
    this.store = store;
    this.invitePrefix = StoreSchema.Records.INVITES + logScope.hex() + "/";
    this.headsPrefix = StoreSchema.Records.INVITE_HEADS + logScope.hex() + "/";
  }

  /** Reads all invites from the store. */
  void load() {
    all.clear();
    unused.clear();
    Map<String, byte[]> values = new LinkedHashMap<>();
    store.states().forEach(invitePrefix, values::put);
    for (byte[] value : values.values()) {
      byte[] secret = Arrays.copyOf(value, SECRET_BYTES);
      String name =
          new String(value, SECRET_BYTES, value.length - SECRET_BYTES, StandardCharsets.UTF_8);
      byte[] stored = store.states().get(headsPrefix + idOf(secret)).orElse(new byte[0]);
      List<Cid> heads = BlockDigests.decode(stored, 0);
      remember(new Invite(secret, name, heads));
    }
  }

  /** Stores an invite durably, and replaces an earlier presentation of the same invite. */
  void add(Invite invite) {
    byte[] name = invite.name().getBytes(StandardCharsets.UTF_8);
    byte[] value = Arrays.copyOf(invite.secret(), SECRET_BYTES + name.length);
    System.arraycopy(name, 0, value, SECRET_BYTES, name.length);
    ByteBuffer heads = ByteBuffer.allocate(HEAD_BYTES * invite.heads().size());
    invite.heads().forEach(head -> heads.put(head.digest().bytes()));
    String id = idOf(invite.secret());
    store.commit(
        Batch.ofStates(
            List.of(
                StateRecord.put(invitePrefix + id, value),
                invite.heads().isEmpty()
                    ? StateRecord.delete(headsPrefix + id)
                    : StateRecord.put(headsPrefix + id, heads.array()))));
    remember(invite);
  }

  private void remember(Invite invite) {
    String id = idOf(invite.secret());
    all.put(id, invite);
    unused.put(id, invite);
  }

  /** Deletes invites durably. */
  void delete(Collection<Invite> invites) {
    List<String> ids = invites.stream().map(invite -> idOf(invite.secret())).toList();
    List<StateRecord> deletions = new ArrayList<>();
    for (String id : ids) {
      deletions.add(StateRecord.delete(invitePrefix + id));
      deletions.add(StateRecord.delete(headsPrefix + id));
    }
    if (!deletions.isEmpty()) {
      store.commit(Batch.ofStates(deletions));
    }
    ids.forEach(all::remove);
    ids.forEach(unused::remove);
  }

  /** Removes the invites that a device has used up from {@link #unused}. */
  void dropUsed(MemberState state, PublicKey device) {
    Accounts accounts = new Accounts(state);
    unused
        .values()
        .removeIf(
            invite ->
                accounts.isInviteUsedBy(invite.secret(), device)
                    && !accounts.isUsableInvite(invite.secret(), Long.MIN_VALUE));
  }

  boolean contains(byte[] secret) {
    return all.containsKey(idOf(secret));
  }

  Collection<Invite> all() {
    return all.values();
  }

  /** Returns the invites that {@link #dropUsed} has not removed since the last {@link #load}. */
  Collection<Invite> unused() {
    return unused.values();
  }

  private static String idOf(byte[] secret) {
    return Digest.sha256(secret).hex();
  }
}
