package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.NOW;
import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the content key while the removal of Bob's lost phone is only a request. */
class RequestedRemovalKeyTest {
  private final TestDevice ann = TestDevice.founder("ann");
  private final TestDevice lost = ann.invite("bob", Role.WRITE);
  private TestDevice laptop;

  @BeforeEach
  void requestRemoval() {
    ann.write(
        ann.entries.inviteToAccount(
            ann.state(), lost.member().id(), OptionalLong.empty(), digest("laptop")));
    laptop = ann.join("laptop", "laptop");
    lost.write(lost.entries.inviteByArchive(lost.state(), digest("archive")));
    laptop.receiveFrom(lost);
    byte[] request =
        new Accounts(laptop.state())
            .requestRemoval(laptop.peerKey.publicKey(), lost.peerKey.publicKey())
            .orElseThrow();
    Extension.Type type = Extension.Type.REQUEST;
    Block first = laptop.write(laptop.entries.revocations(laptop.state()).beginExtension(type));
    laptop.write(
        laptop.entries.revocations(laptop.state()).endExtension(first.cid(), type, request));
  }

  @Test
  void newKey_isNeitherForTheDeviceNorForItsInvites() {
    rotate();

    lost.keys.addInvite(digest("archive"));
    lost.receiveFrom(laptop);
    assertThat(lost.keys.current(lost.state())).isEmpty();
    assertThat(laptop.state().needsKey()).isFalse();
  }

  @Test
  void newKey_earlierReleaseHasIncludedTheDevice_rotatesOnce() {
    wrapForAll(new ContentKey(digest("key")));

    rotate();

    lost.receiveFrom(laptop);
    assertThat(lost.keys.current(lost.state())).isEmpty();
    assertThat(laptop.state().needsKey()).isFalse();
  }

  @Test
  void newKey_earlierReleaseHasSharedTheKeyAfterwards_doesNotRotateAgain() {
    rotate();

    wrapForAll(laptop.keys.current(laptop.state()).orElseThrow());

    assertThat(laptop.entries.newKey(laptop.state(), NOW)).isEmpty();
  }

  @Test
  void newKey_onTheLeavingDevice_isEmpty() {
    lost.receiveFrom(laptop);

    assertThat(lost.entries.newKey(lost.state(), NOW)).isEmpty();
  }

  private void rotate() {
    Optional<byte[]> entry = laptop.entries.newKey(laptop.state(), NOW);
    laptop.write(entry.orElseThrow());
  }

  /** Writes the key entry of a release that ignores requests. */
  private void wrapForAll(ContentKey key) {
    List<byte[]> points =
        List.of(ann, lost, laptop).stream()
            .map(device -> AgreementKey.ofSeed(device.peerKey.seed()).point())
            .toList();
    WrappedKey wrapped =
        WrappedKey.wrap(laptop.log.database(), key, points, laptop.random::nextBytes);
    laptop.write(EntryCodec.encode(new Entry.Key(wrapped, List.of())));
  }
}
