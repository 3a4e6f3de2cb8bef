package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.test.DeviceSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an exemption or a known cause does not excuse the loss of an unrelated write of the
 * same document.
 */
@Tag("long")
@Tag("extended")
class ExemptionTest {
  private static final String LOSS = "the test simulates a loss";

  /** Runs steps that simulate a loss, and return the lost write. Only the loss may be reported. */
  private static void assertReported(String features, Function<Script, Write> steps) {
    List<Write> lost = new ArrayList<>();
    Outcome outcome =
        Script.execute(Feature.parse(features), script -> lost.add(steps.apply(script)));

    assertThat(outcome.violations())
        .hasEntrySatisfying(
            new Violation(Invariant.DURABILITY, Optional.empty()),
            message -> assertThat(message).contains(lost.get(0).token()));
    assertThat(outcome.steps().subList(0, outcome.steps().indexOf(LOSS)))
        .noneMatch(step -> step.contains("is violated"));
  }

  private static void checkWithField(
      Script script, DocumentView view, String field, List<Value> values) {
    script.run.log(LOSS);
    Optional<Document> shown = view.shown().map(document -> document.with(field, values));
    new DocumentChecks(
            script.run,
            new DocumentView(
                view.peer(),
                view.document(),
                shown,
                view.expected(),
                view.isWaiting(),
                view.isHidden()))
        .check();
  }

  private static Write checkWithout(Script script, DocumentView view, Write write) {
    List<Value> log = new ArrayList<>(view.shown().orElseThrow().list("log").orElseThrow());
    log.removeIf(Value.of(write.token())::equals);
    checkWithField(script, view, "log", log);
    return write;
  }

  /** Writes, and restores an earlier disk without telling the model. */
  private static Write writeAndLose(Script script, Peer peer) {
    DeviceSnapshot earlier = peer.device.snapshot();
    Write write = script.write(peer);
    script.run.log(LOSS);
    peer.device.restore(earlier);
    script.run.conservation.check();
    return write;
  }

  @Test
  void erased_lossBeforeTheErasureArrives_isReported() {
    assertReported(
        "ERASE",
        script -> {
          script.erase(script.admin);
          return writeAndLose(script, script.writer);
        });
  }

  @Test
  void erased_lossAfterTheErasureIsRevoked_isReported() {
    assertReported(
        "ERASE+MEMBERS",
        script -> {
          script.erase(script.admin);
          script.meet(script.admin, script.writer);
          script.grant(script.admin, Role.WRITE);
          script.meet(script.owner, script.writer);
          return writeAndLose(script, script.writer);
        });
  }

  private static Write addNode(Script script, Optional<String> parent) {
    return script.update(
        script.owner, (write, seen) -> EditActions.addNode(script.run, write, parent));
  }

  @Test
  void treeNode_lossOutsideTheDeletedSubtree_isReported() {
    assertReported(
        "TREES",
        script -> {
          String parent = script.run.model.added.get(addNode(script, Optional.empty()));
          addNode(script, Optional.of(parent));
          Write sibling = addNode(script, Optional.empty());
          script.update(
              script.owner,
              (write, seen) -> EditActions.deleteNode(script.run, write, parent, seen));
          checkWithField(script, script.view(script.owner), "tree", List.of());
          return sibling;
        });
  }

  @Test
  void noKey_lossOfAReadableWrite_isReported() {
    assertReported(
        "MEMBERS",
        script -> {
          Write readable = script.write(script.owner);
          script.meet(script.owner, script.writer);
          script.grant(script.writer, Role.RELAY);
          Write unreadable = script.write(script.owner);
          script.meet(script.owner, script.writer);
          DocumentView view = script.view(script.writer);
          assertThat(view.expected().edits).containsAll(script.lastCall());
          assertThat(shownWrites(script, view)).doesNotContain(unreadable);
          return checkWithout(script, view, readable);
        });
  }

  /**
   * Syncs one transaction, and interrupts the sync of a second transaction so that a document
   * waits.
   */
  private static DocumentView startWait(Script script) {
    script.transfer(script.writer);
    script.meet(script.owner, script.writer);
    script.transfer(script.writer);
    for (int frames = 1; frames < 100; frames++) {
      NetworkActions.meetInterrupted(script.run, script.writer, script.owner, frames);
      script.run.conservation.check();
      for (Edit part : script.lastCall()) {
        DocumentView view =
            DocumentView.read(script.run, script.owner, part.location()).orElseThrow();
        if (view.isWaiting()) {
          return view;
        }
      }
    }
    throw new AssertionError("no interrupted sync has delivered only a part of the transaction");
  }

  private static List<Write> shownWrites(Script script, DocumentView view) {
    return script.run.model.writesIn(view.shown().orElseThrow());
  }

  @Test
  void waiting_lossOfAnEarlierWrite_isReported() {
    assertReported(
        "TRANSACTIONS",
        script -> {
          DocumentView view = startWait(script);
          return checkWithout(script, view, shownWrites(script, view).get(1));
        });
  }

  @Test
  void waiting_atTooEarlyAVersion_isReported() {
    assertReported(
        "TRANSACTIONS",
        script -> {
          DocumentView view = startWait(script);
          script.run.log(LOSS);
          script.run.visibility.checkWait(view, Set.of());
          return shownWrites(script, view).get(0);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"earlier", "concurrent", "later"})
  void restoredCopy_lossOfAnotherWrite_isReported(String lost) {
    assertReported(
        "DELETE+REVERT",
        script -> {
          Map<String, Write> writes = new HashMap<>();
          writes.put("earlier", script.write(script.owner));
          EditActions.delete(script.run, script.owner, Script.JOB, false);
          UndoActions.revert(script.run, script.owner, script.lastCall());
          writes.put("concurrent", script.write(script.writer));
          script.meet(script.owner, script.writer);
          writes.put("later", script.write(script.owner));
          return checkWithout(script, script.view(script.owner), writes.get(lost));
        });
  }
}
