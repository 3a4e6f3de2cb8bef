package core;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TextUnit;
import dev.pleach.crdt.UndoHistory;
import java.security.SecureRandom;

/** Keeps the text models of two replicas equal through patches, undoes an edit, and saves. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    Path text = Path.of("text");
    LocalDocument ann = LocalDocument.create("note", new SecureRandom()::nextBytes);
    LocalDocument bob = ann.indexTextBy(TextUnit.UTF16).fork();
    StringBuilder annView = new StringBuilder();
    StringBuilder bobView = new StringBuilder();
    ann.observeText(text, patch -> annView.replace(patch.index(), patch.end(), patch.inserted()));
    bob.observeText(text, patch -> bobView.replace(patch.index(), patch.end(), patch.inserted()));
    UndoHistory undo = ann.enableUndo(100);

    ann.edit(doc -> doc.insertText(text, 0, "hedge"));
    bob.apply(ann.updatesSince(bob.version()));
    ann.edit(doc -> doc.insertText(text, 0, "green "));
    bob.edit(doc -> doc.insertText(text, bobView.length(), "row"));
    ann.apply(bob.updatesSince(ann.version()));
    System.out.println(annView); // green hedgerow
    undo.undo();
    bob.apply(ann.updatesSince(bob.version()));
    System.out.println(bobView); // hedgerow

    byte[] autosave = ann.saveCheckpoint(); // faster than save() for repeated saves
    LocalDocument reopened = LocalDocument.loadTrusted(autosave, new SecureRandom()::nextBytes);
    System.out.println(reopened.read().string(text).orElseThrow()); // hedgerow

    if (!"hedgerow".contentEquals(annView) || !"hedgerow".contentEquals(bobView)) {
      throw new IllegalStateException("the models are " + annView + " and " + bobView);
    }
    if (!reopened.read().toValue().equals(ann.read().toValue())) {
      throw new IllegalStateException("the checkpoint contains " + reopened.read().toValue());
    }
  }
}
