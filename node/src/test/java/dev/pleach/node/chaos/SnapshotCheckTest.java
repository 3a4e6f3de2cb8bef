package dev.pleach.node.chaos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.chaos.WriteLog.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the checks of the chaos tests reject wrong documents. */
class SnapshotCheckTest {
  private final WriteLog log = new WriteLog();
  private final Snapshot snapshot = Snapshot.initial(List.of("ann"));

  private Write acknowledge(Write.Kind kind, List<String> targets) {
    Write write = log.begin(kind, "ann", targets);
    log.end(write, Outcome.ACKNOWLEDGED);
    return write;
  }

  private Write acknowledge(Write.Kind kind) {
    return acknowledge(
        kind,
        switch (kind) {
          case INSERT, ATTACH -> List.of();
          case INCREMENT -> List.of(Snapshot.COUNTERS);
          case APPEND -> Snapshot.LISTS.subList(0, 1);
          case TRANSFER -> Snapshot.SHARED_ACCOUNTS.subList(0, 2);
          case DELETE -> List.of(apply(acknowledge(Write.Kind.INSERT)).id());
        });
  }

  private Write apply(Write write) {
    Map<String, JsonNode> items = snapshot.collection(Snapshot.ITEMS);
    switch (write.kind()) {
      case INSERT -> items.put(write.id(), write.item());
      case ATTACH -> items.put(write.id(), write.item().put("file", "reference"));
      case DELETE -> items.remove(write.targets().get(0));
      case INCREMENT -> increment(document(Snapshot.SHARED, Snapshot.COUNTERS), write.increment());
      case APPEND ->
          document(Snapshot.SHARED, write.targets().get(0))
              .withArrayProperty("list")
              .add(write.number());
      case TRANSFER -> {
        write.targets().forEach(account -> applyPart(write, account));
        snapshot.collection(Snapshot.BANK).put(write.id(), write.item());
      }
    }
    return write;
  }

  private void applyPart(Write transfer, String account) {
    increment(
        document(Snapshot.BANK, account),
        transfer.increment().put("balance", transfer.amountFor(account)));
  }

  private static void increment(ObjectNode document, JsonNode amounts) {
    amounts.forEachEntry(
        (field, amount) -> document.put(field, document.path(field).asLong() + amount.asLong()));
  }

  private ObjectNode document(String collection, String id) {
    return (ObjectNode) snapshot.collection(collection).get(id);
  }

  private void check(String node) {
    new SnapshotCheck(node, snapshot, log).assertContains(log.acknowledged());
  }

  private void assertRejected(String node, String message) {
    assertThatThrownBy(() -> check(node))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @EnumSource
  void check_lostWrite_failsUntilTheWriteIsApplied(Write.Kind kind) {
    for (int i = 0; i <= Write.DIGITS_PER_COUNTER; i++) {
      Write write = acknowledge(kind);
      assertRejected("bob", "lacks all or part of a write: " + write);
      apply(write);
      check("bob");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"INCREMENT", "APPEND", "TRANSFER"})
  void check_doubledWrite_fails(Write.Kind kind) {
    Write write = apply(apply(acknowledge(kind)));
    assertRejected("bob", "shows a write twice: " + write);
  }

  @Test
  void check_unansweredWrite_allowsAtMostOneEffect() {
    Write write = log.begin(Write.Kind.INCREMENT, "ann", List.of(Snapshot.COUNTERS));
    check("ann");
    apply(write);
    check("ann");
    apply(write);
    assertRejected("ann", "twice");
  }

  @Test
  void check_writeThatNobodyMade_fails() {
    apply(new Write(0, Write.Kind.INSERT, "ann", List.of()));
    assertRejected("ann", "nobody made");
  }

  @Test
  void check_reorderedAppends_fails() {
    Write first = acknowledge(Write.Kind.APPEND);
    apply(acknowledge(Write.Kind.APPEND));
    apply(first);
    assertRejected("bob", "out of order");
  }

  @Test
  void check_changedItem_fails() {
    document(Snapshot.ITEMS, apply(acknowledge(Write.Kind.INSERT)).id()).put("text", "other");
    assertRejected("bob", "changed item");
  }

  @Test
  void check_wrongBalance_fails() {
    document(Snapshot.BANK, apply(acknowledge(Write.Kind.TRANSFER)).targets().get(0))
        .put("balance", 7);
    assertRejected("bob", "wrong balance");
  }

  @Test
  void check_partialTransferOfSharedAccounts_fails() {
    Write transfer = acknowledge(Write.Kind.TRANSFER);
    applyPart(transfer, transfer.targets().get(0));

    assertRejected("bob", "part of a write");
    assertRejected("ann", "part of a write");
  }

  @Test
  void check_partialTransferOfAccountsWithOneWriter_fails() {
    Write transfer = acknowledge(Write.Kind.TRANSFER, Snapshot.accountsOf("ann"));
    applyPart(transfer, transfer.targets().get(0));
    assertRejected("bob", "part of a write");
  }
}
