package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the example in the class comment of {@link LocalDocument}, and the tutorial's transport. */
class LocalDocumentExampleTest {
  @Test
  void example_concurrentInsertions_keepsBoth() {
    // Example: merge
    Path text = Path.of("text");
    LocalDocument ann = LocalDocument.create("note", new SecureRandom()::nextBytes);
    ann.edit(doc -> doc.insertText(text, 0, "hedge"));
    LocalDocument bob = LocalDocument.load(ann.save(), new SecureRandom()::nextBytes);

    ann.edit(doc -> doc.insertText(text, 0, "green "));
    bob.edit(doc -> doc.insertText(text, 5, "row"));
    ann.apply(bob.updatesSince(ann.version()));
    Value merged = ann.read().get(text).orElseThrow(); // "green hedgerow"
    byte[] autosave = ann.saveCheckpoint(); // faster than save() for repeated saves
    // Example ends
    assertThat(merged).isEqualTo(Value.of("green hedgerow"));
    assertThat(LocalDocument.loadTrusted(autosave, new SecureRandom()::nextBytes).read().get(text))
        .contains(merged);
  }

  /** Stands for a socket. The test delivers its messages by calling {@link #deliver}. */
  private static final class Connection {
    private final List<byte[]> messages = new ArrayList<>();

    void send(byte[] message) {
      messages.add(message);
    }

    void deliver(LocalDocument receiver) {
      assertThat(receiver.applyAll(messages)).isTrue();
      messages.clear();
    }
  }

  private static Runnable connect(LocalDocument document, byte[] peerVersion, Connection peer) {
    peer.send(document.updatesSince(peerVersion));
    return document.observeLocalUpdates(peer::send);
  }

  @Test
  void transport_connectionIsLostAndOpenedAgain_deliversAllEdits() {
    Path text = Path.of("text");
    LocalDocument ann = LocalDocument.create("note", new SecureRandom()::nextBytes);
    LocalDocument bob = LocalDocument.create("note", new SecureRandom()::nextBytes);
    UndoHistory undo = ann.enableUndo(10);
    Connection lost = new Connection();
    Runnable disconnect = connect(ann, bob.version(), lost);
    ann.edit(doc -> doc.insertText(text, 0, "hedge"));
    lost.deliver(bob);
    ann.edit(doc -> doc.insertText(text, 0, "green "));
    disconnect.run();
    bob.edit(doc -> doc.insertText(text, 5, "row"));

    Connection toAnn = new Connection();
    Connection toBob = new Connection();
    connect(ann, bob.version(), toBob);
    connect(bob, ann.version(), toAnn);
    toBob.deliver(bob);
    assertThat(bob.read().string(text)).contains("green hedgerow");
    undo.undo();
    bob.edit(doc -> doc.insertText(text, 14, "s"));
    toAnn.deliver(ann);
    toBob.deliver(bob);

    assertThat(ann.read().string(text)).contains("hedgerows");
    assertThat(bob.read().string(text)).contains("hedgerows");
  }
}
