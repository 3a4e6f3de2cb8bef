package dev.pleach.dag.sync.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.dag.sync.internal.ManyDocumentsReplica;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.ScopeDigest;
import dev.pleach.dag.sync.internal.Sum128;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how {@link SharedScope} combines the peer's claim with the changes that exchanges reveal.
 */
class SharedScopeTest {
  private static final Frontier HEADS_BEFORE = Frontier.EMPTY;

  private final ManyDocumentsReplica replica = new ManyDocumentsReplica(3);
  private final DocumentId document = replica.ids().get(0);

  /**
   * Runs one exchange that ends after the peer has claimed a digest, and lets the scope become
   * idle.
   */
  private SharedScope afterExchange(Sum128 claimed, Frontier headsAfter) {
    SharedScope scope =
        new SharedScope(replica, replica.id(), Sum128.ZERO, claim(Sum128.ZERO), activeScope -> {});
    scope.beginWork();
    scope.setPeerClaim(claim(claimed));
    scope.applyPeerChange(document, HEADS_BEFORE.stateDigest(), headsAfter);
    scope.endWork();
    assertThat(scope.takeBecameIdle()).isTrue();
    return scope;
  }

  private Message.ScopeClaim claim(Sum128 digest) {
    return new Message.ScopeClaim(Sum128.ZERO, replica.documentCount(), digest);
  }

  private Sum128 digestOf(Frontier heads) {
    return new ScopeDigest(replica.secret()).of(DocumentState.of(document, heads));
  }

  @Test
  void isEqual_claimPrecedesTheChange_isTrue() {
    Frontier after = someHeads();
    Sum128 before = replica.digest().minus(digestOf(after)).plus(digestOf(HEADS_BEFORE));

    assertThat(afterExchange(before, after).isEqual()).isTrue();
  }

  @Test
  void isEqual_claimAlreadyIncludesTheChange_isTrue() {
    assertThat(afterExchange(replica.digest(), someHeads()).isEqual()).isTrue();
  }

  @Test
  void isEqual_claimIncludesTheChangeAndADocumentThatAThirdPeerSendsLater_becomesTrue() {
    SharedScope scope = afterExchange(new ManyDocumentsReplica(4).digest(), someHeads());
    assertThat(scope.isEqual()).isFalse();

    replica.addPrefixCollision(document);

    assertThat(scope.isEqual()).isTrue();
  }

  @Test
  void isEqual_claimDiffersInAnotherDocument_isFalse() {
    assertThat(afterExchange(new Sum128(1, 2), someHeads()).isEqual()).isFalse();
  }

  private Frontier someHeads() {
    return Frontier.of(List.of(Cid.ofDagCbor(new byte[] {1})));
  }
}
