package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class UndoBesideRevocationTest extends MemberFixture {
  @Test
  void undo_deleteThatARevokedEditHadOverridden_keepsTheDocument() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    Document original = Document.of("_id", "list", "items", List.of("milk"), "count", 1);
    notes(owner).insertOne(original);
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    UndoManager undo = database(carol).undoManager();
    network.disconnectAll();
    members(owner).revoke("bob");
    notes(carol).deleteOne(Filter.eq("_id", "list"));
    notes(bob).updateOne(Filter.eq("_id", "list"), Update.inc("count", 1));
    network.meet(bob, carol);
    assertThat(notes(carol).findById("list")).isPresent();

    assertThat(undo.undoStep()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
    assertThat(undo.canRedo()).isFalse();
    heal();

    assertThat(notes(carol).findById("list")).contains(original);
    assertThat(notes(owner).findById("list")).contains(original);
  }
}
