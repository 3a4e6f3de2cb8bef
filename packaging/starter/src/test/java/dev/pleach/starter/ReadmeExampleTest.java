package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of README.md on two devices with the default adapters. */
@Tag("integration")
class ReadmeExampleTest {
  @Test
  void example_bobIncrementsAnnsDocument_annSeesTheSum(
      @TempDir Path annsFolder, @TempDir Path bobsFolder) {
    try (Pleach ann = Pleach.open(annsFolder);
        Pleach bob = Pleach.open(bobsFolder)) {
      // On Ann's device:
      Database garden = ann.privateDatabase("garden");
      garden.createCollection("todos").insertOne(Document.of("_id", "hedge", "hours", 2));
      String link = garden.members().invite(InviteTerms.of(Role.WRITE)).link();

      // On Bob's device, with the link:
      Database joined = bob.join(link);
      Collection todos = joined.awaitCollection("todos", Duration.ofMinutes(1));
      joined.awaitInitialSync("todos", Duration.ofMinutes(1));
      todos.updateOne(Filter.eq("_id", "hedge"), Update.inc("hours", 1)); // Ann soon sees 3 hours.

      assertThat(bob.sync(Duration.ofMinutes(1)).isComplete()).isTrue();
      assertThat(garden.collection("todos").find().toList())
          .containsExactly(Document.of("_id", "hedge", "hours", 3));
    }
  }
}
