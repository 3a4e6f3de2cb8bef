package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.replica.DocumentEdit;
import java.util.ArrayList;
import java.util.List;

/** Attaches code to an edit that runs on the engine thread before or after the edit is applied. */
public final class EditHooks {
  private static final DocumentEdit.Edit NOTHING = (_, _) -> {};

  private EditHooks() {}

  private record Wrapper(DocumentEdit.Edit before, DocumentEdit.Edit edit, DocumentEdit.Edit after)
      implements DocumentEdit.EditWithHook {
    @Override
    public void apply(DocumentEditor editor, DocumentSnapshot current) {
      before.apply(editor, current);
      edit.apply(editor, current);
    }

    @Override
    public void afterApply(DocumentEditor editor, DocumentSnapshot result) {
      if (edit instanceof DocumentEdit.EditWithHook inner) {
        inner.afterApply(editor, result);
      }
      after.apply(editor, result);
    }
  }

  /** Returns an edit with two hooks, which must not write. Hooks that the edit has are kept. */
  public static DocumentEdit around(
      DocumentEdit edit, DocumentEdit.Edit before, DocumentEdit.Edit after) {
    return new DocumentEdit(edit.name(), new Wrapper(before, edit.edit(), after));
  }

  /** Returns an edit with a hook that runs after the hooks that the edit already has. */
  public static DocumentEdit after(DocumentEdit edit, DocumentEdit.Edit after) {
    return around(edit, NOTHING, after);
  }

  /** Returns the same edits, except that the last edit runs a task after its hooks. */
  public static List<DocumentEdit> afterAll(List<DocumentEdit> edits, Runnable task) {
    List<DocumentEdit> result = new ArrayList<>(edits);
    int last = result.size() - 1;
    result.set(last, after(result.get(last), (_, _) -> task.run()));
    return result;
  }
}
