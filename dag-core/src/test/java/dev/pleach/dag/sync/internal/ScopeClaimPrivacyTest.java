package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.session.FrameReassembler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests which scope claims a session reveals to a connecting peer. */
class ScopeClaimPrivacyTest {
  private static final Sum128 NONCE = new Sum128(11, 12);

  private final TestReplica mallory = new TestReplica(TestReplica.keyOf("mallory"));
  private final Random random = new Random(3);

  private static TestReplica member(String name) {
    TestReplica member = new TestReplica(TestReplica.keyOf(name));
    TestScope scope = member.join("tasks");
    member.write(scope, scope.name("doc"), 10);
    member.join("notes");
    return member;
  }

  /** Returns the messages that a replica sends to Mallory before and after it receives a HELLO. */
  private List<Message> sentBy(TestReplica replica, List<Message.ScopeClaim> claims) {
    PeerSession session =
        new PeerSession(
            SessionOptions.DEFAULT,
            replica.peerKey(),
            mallory.peerKey(),
            false,
            replica,
            random::nextLong);
    session.start(0);
    Message hello = new Message.Hello(0, 65_536, 1 << 20, NONCE, claims);
    FrameCodec.cut(MessageCodec.encode(hello), 0, 65_536).forEach(frame -> session.frame(frame, 1));
    FrameReassembler tap = new FrameReassembler();
    List<Message> sent = new ArrayList<>();
    for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
      if (next.get() instanceof SessionOutput.Send send) {
        tap.accept(FrameCodec.read(send.frame()).orThrow())
            .orThrow()
            .ifPresent(bytes -> sent.add(MessageCodec.decode(bytes).orThrow()));
      }
    }
    return sent;
  }

  private static List<Message.ScopeClaim> claims(List<Message> sent) {
    List<Message.ScopeClaim> claims = new ArrayList<>();
    for (Message message : sent) {
      if (message instanceof Message.Hello hello) {
        claims.addAll(hello.scopes());
      } else if (message instanceof Message.ScopeDigests digests) {
        claims.addAll(digests.scopes());
      }
    }
    return claims;
  }

  @Test
  void claims_toNonMember_revealNeitherDocumentCountNorDigest() {
    TestReplica alice = member("alice");
    Sum128 digest = alice.join("tasks").digest();
    assertThat(claims(sentBy(alice, List.of())))
        .hasSize(2)
        .noneMatch(claim -> claim.digest().equals(digest) || claim.documents() == 1)
        .filteredOn(claim -> !claim.digest().equals(Sum128.ZERO))
        .hasSize(2);
    List<Sum128> earlierDigests =
        claims(sentBy(alice, List.of())).stream().map(Message.ScopeClaim::digest).toList();
    assertThat(claims(sentBy(alice, List.of())))
        .filteredOn(claim -> !claim.digest().equals(Sum128.ZERO))
        .extracting(Message.ScopeClaim::digest)
        .doesNotContainAnyElementsOf(earlierDigests);
  }
}
