package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipe for shared devices of docs/how-to/accounts.md. */
@Tag("integration")
class SharedDeviceRecipeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path usersFolder;
  @TempDir private Path backendFolder;
  private Database backend;

  @Test
  void oneDirectoryPerUser_usersAlternateOffline_eachKeepsItsMemberAndWrites() {
    List<String> names = new ArrayList<>();
    try (Pleach server = Pleach.open(backendFolder)) {
      backend = server.privateDatabase("shop");
      backend.createCollection("sales");
      runShift("bob", database -> {});
      runShift("cat", database -> {});
    }

    for (String user : List.of("bob", "cat", "bob")) {
      runShift(
          user,
          database -> {
            database.collection("sales").insertOne(Document.of("seller", user));
            Member self = database.members().self().orElseThrow();
            names.add(self.name() + database.collection("sales").countDocuments());
          });
    }

    assertThat(names).containsExactly("bob1", "cat1", "bob2");
  }

  private void runShift(String userId, Consumer<Database> shift) {
    try (Pleach pleach = Pleach.open(usersFolder.resolve(userId))) {
      Database database = pleach.findDatabase("shop").orElseGet(() -> signIn(pleach, userId));
      shift.accept(database);
    }
  }

  private Database signIn(Pleach pleach, String userId) {
    Database database =
        pleach.join(backend.members().invite(InviteTerms.of(Role.WRITE).withName(userId)));
    database.awaitCollection("sales", TIMEOUT);
    assertThat(pleach.sync(TIMEOUT).isComplete()).isTrue();
    database.setName("shop");
    return database;
  }
}
