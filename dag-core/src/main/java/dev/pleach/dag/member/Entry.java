package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Signature;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;

/** What one block of the member log says; {@link EntryCodec} has the layout. */
sealed interface Entry {
  /** Founds the database, with its first member and content key. */
  record Begin(boolean hasKeyPerCollection, Card card, SealedName name, HandedKey handed)
      implements Entry {}

  /** Invites a new member. */
  record Invite(
      Role role,
      SortedSet<ScopeId> only,
      OptionalLong expiresMillis,
      PublicKey key,
      byte[] point,
      SealedName name,
      HandedKey handed)
      implements Entry {}

  /**
   * Invites a further device of the author's member, or as many as come: an archive is restored
   * again and again.
   */
  record InviteDevice(
      boolean isLasting, OptionalLong expiresMillis, PublicKey key, byte[] point, HandedKey handed)
      implements Entry {}

  /** A device joins by an invite, whose key has signed the device's. */
  record Join(Cid invite, Signature proof, Card card, SealedName name, HandedKey handed)
      implements Entry {}

  /** Binds a fresh author key to a device that has joined. */
  record Author(Card card) implements Entry {}

  /** Gives a member a role, or none. */
  record Decide(Cid member, Optional<Role> role, SortedSet<ScopeId> only, SeenBlocks seen)
      implements Entry {}

  /** Takes a device out. */
  record Out(PublicKey device, SeenBlocks seen) implements Entry {}

  /** Takes an invite back, and out whoever used it apart from that. */
  record TakeBack(Cid invite, SeenBlocks seen) implements Entry {}

  /** Brings a new content key, or hands one that is known to more; former ones are under it. */
  record Key(HandedKey handed, List<FormerKey> former) implements Entry {}

  /** Tells relays the secret of a collection. */
  record Scope(ScopeSecret secret) implements Entry {}

  /** Tells those who have a collection's keys its {@link CollectionSecret}. */
  record Label(ScopeId scope, byte[] sealed) implements Entry {}

  /** Gives limited readers keys of one collection, sealed under a key that serves nothing else. */
  record Share(ScopeId scope, HandedKey handed, List<FormerKey> keys) implements Entry {}

  /** A content key sealed under a later one: id (4 bytes), synthetic IV (16), key (32). */
  record FormerKey(int id, byte[] sealed) {}
}
