package dev.pleach.dag.sync.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sync.internal.ManyDocumentsReplica;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.ScopeItems;
import dev.pleach.dag.sync.internal.ScopeMemory;
import dev.pleach.dag.sync.internal.SessionOptions;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.TestReplica;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how {@link ScopeListSender} splits the document list of a scope into parts. */
class ScopeListSenderTest {
  private final ManyDocumentsReplica replica = new ManyDocumentsReplica(200);

  /** Returns the parts of a list that began when the scope had the given number of documents. */
  private List<ScopeItems> parts(long documents) {
    SessionContext context =
        new SessionContext(
            SessionOptions.DEFAULT.withPackBytesMax(1_024),
            TestReplica.keyOf("alice").publicKey(),
            TestReplica.keyOf("bob").publicKey(),
            true,
            replica,
            () -> 1,
            ScopeMemory.NONE);
    Message.ScopeClaim emptyClaim = new Message.ScopeClaim(Sum128.ZERO, 0, Sum128.ZERO);
    SharedScope scope =
        new SharedScope(replica, replica.id(), Sum128.ZERO, emptyClaim, activeScope -> {});
    ScopeListSender sender = new ScopeListSender(context, scope, documents);
    List<ScopeItems> parts = new ArrayList<>();
    while (sender.hasBulk()) {
      Message.ScopeList part = (Message.ScopeList) sender.nextBulk(0).orElseThrow();
      parts.add(part.items());
    }
    return parts;
  }

  @Test
  void nextBulk_documentsWithSamePrefix_areInOnePart() {
    replica.ids().stream().skip(1).forEach(replica::addPrefixCollision);
    List<PackedItems> parts =
        parts(replica.documentCount()).stream().map(ScopeItems::items).toList();
    assertThat(parts.stream().mapToInt(PackedItems::size).sum()).isEqualTo(399);
    assertThat(parts).hasSizeGreaterThan(2);
    for (int i = 1; i < parts.size(); i++) {
      PackedItems before = parts.get(i - 1);
      assertThat(parts.get(i).name(0)).isNotEqualTo(before.name(before.size() - 1));
    }
  }

  @Test
  void nextBulk_from65536Documents_groupsTheItems() {
    assertThat(parts(65_535)).allMatch(part -> part.firstGroup().isEmpty());
    assertThat(parts(65_536))
        .isNotEmpty()
        .allSatisfy(
            part -> assertThat(part.firstGroup()).hasValue((int) part.items().bits(0, 0, 2)));
  }
}
