package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

/** Runs the example in the class comment of {@link LocalDocument}. */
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
    // Example ends
    assertThat(merged).isEqualTo(Value.of("green hedgerow"));
  }
}
