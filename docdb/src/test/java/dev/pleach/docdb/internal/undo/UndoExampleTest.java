package dev.pleach.docdb.internal.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import org.junit.jupiter.api.Test;

/** Runs the undo example of docs/how-to/history-and-undo.md. */
class UndoExampleTest {
  @Test
  void redo_afterUndo_restoresTheEdit() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection notes = database.createCollection("notes");
      notes.insertOne(Document.of("_id", "letter", "text", "Dear "));

      try (UndoManager undo = database.undoManager()) {
        notes.updateOne(Filter.eq("_id", "letter"), Update.text("text", "Dear Al"));
        undo.undo(); // The text is "Dear ".
        undo.redo(); // The text is "Dear Al".
      }

      assertThat(notes.history("letter", "text").stream().map(each -> each.value().orElseThrow()))
          .containsExactly(
              Value.of("Dear "), Value.of("Dear Al"), Value.of("Dear "), Value.of("Dear Al"));
    }
  }
}
