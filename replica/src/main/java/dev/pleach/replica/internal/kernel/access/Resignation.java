package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.internal.kernel.store.BlockDigests;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rights that this device has given up, although the member log still grants them. Peers accept
 * no more work after the entry, so the entry waits until this device has delivered its work.
 *
 * @param signsOut true if this device has signed out
 * @param demotion present if the member of this device has left, or may no longer write
 */
public record Resignation(boolean signsOut, Optional<Demotion> demotion) {
  public static final Resignation SIGN_OUT = new Resignation(true, Optional.empty());

  private static final int ID_BYTES = 32;
  private static final int HEADER_BYTES = ID_BYTES + 2;
  private static final int KEEPS_ROLE = 0;
  private static final int LEAVES = 1;
  private static final int FIRST_ROLE = 2;

  /**
   * The rights that a member keeps.
   *
   * @param role empty if the member has left
   * @param scopes the scopes to which the role is restricted; empty for all scopes
   */
  public record Demotion(Optional<Role> role, Set<ScopeId> scopes) {}

  /** Returns true if this device has no role afterwards. */
  public boolean endsSignIn() {
    return signsOut || demotion.filter(one -> one.role().isEmpty()).isPresent();
  }

  /** Returns the record that docs/spec/store-format.md describes. */
  byte[] encode(Cid join) {
    Set<ScopeId> scopes = new TreeSet<>(demotion.map(Demotion::scopes).orElse(Set.of()));
    int role =
        demotion
            .map(one -> one.role().map(kept -> FIRST_ROLE + kept.ordinal()).orElse(LEAVES))
            .orElse(KEEPS_ROLE);
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + ID_BYTES * scopes.size());
    out.put(join.digest().bytes()).put((byte) (signsOut ? 1 : 0)).put((byte) role);
    scopes.forEach(scope -> out.put(scope.bytes()));
    return out.array();
  }

  static Resignation decode(byte[] record) {
    Set<ScopeId> scopes = new TreeSet<>();
    BlockDigests.decode(record, HEADER_BYTES)
        .forEach(id -> scopes.add(ScopeId.of(id.digest().bytes())));
    int role = record[ID_BYTES + 1];
    Optional<Role> kept =
        role < FIRST_ROLE ? Optional.empty() : Optional.of(Role.values()[role - FIRST_ROLE]);
    return new Resignation(
        record[ID_BYTES] == 1,
        role == KEEPS_ROLE ? Optional.empty() : Optional.of(new Demotion(kept, scopes)));
  }
}
