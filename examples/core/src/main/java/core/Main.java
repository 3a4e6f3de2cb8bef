package core;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import java.security.SecureRandom;

/** Edits two replicas of a document, exchanges their updates, and saves the result. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    SecureRandom random = new SecureRandom();
    LocalDocument ann = LocalDocument.create("note", random::nextBytes);
    ann.edit(doc -> doc.insertText(Path.of("text"), 0, "hedge"));
    LocalDocument bob = ann.fork();
    ann.edit(doc -> doc.insertText(Path.of("text"), 0, "green "));
    bob.edit(doc -> doc.insertText(Path.of("text"), 5, "row"));
    bob.apply(ann.updatesSince(bob.version()));
    ann.apply(bob.updatesSince(ann.version()));
    LocalDocument loaded = LocalDocument.load(ann.save(), random::nextBytes);
    String text = loaded.read().text(Path.of("text")).orElseThrow(); // "green hedgerow"

    System.out.println(text);
    if (!text.equals("green hedgerow") || !bob.read().toValue().equals(ann.read().toValue())) {
      throw new IllegalStateException("the replicas have not merged the edits");
    }
  }
}
