package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes the account of an invite in place of the invite's name (docs/spec/accounts.md). An
 * earlier release cannot decrypt such a name, and sees an ordinary member without a name.
 */
final class AccountLink {
  private static final byte[] LABEL = "pleach account 1".getBytes(StandardCharsets.US_ASCII);
  private static final int BYTES = LABEL.length + 32;

  private AccountLink() {}

  static SealedName encode(PublicKey invite, Cid account) {
    return new SealedName(
        invite, ByteBuffer.allocate(BYTES).put(LABEL).put(account.digest().bytes()).array());
  }

  /**
   * Returns the account that an entry adds a member to. The invite must have the role of the
   * account, so that an admin cannot add a device to an owner.
   */
  static Optional<Cid> decode(Entry entry, MemberState before) {
    if (!(entry instanceof Entry.Invite invite)) {
      return Optional.empty();
    }
    byte[] bytes = invite.name().bytes();
    if (bytes.length != BYTES || !Arrays.equals(LABEL, Arrays.copyOf(bytes, LABEL.length))) {
      return Optional.empty();
    }
    Cid id = Cid.ofBlock(Digest.of(Arrays.copyOfRange(bytes, LABEL.length, BYTES)));
    return Optional.ofNullable(before.memberRecords().get(id))
        .filter(
            account ->
                account.origin().account().isEmpty()
                    && account.role().equals(Optional.of(invite.role())))
        .map(_ -> id);
  }
}
