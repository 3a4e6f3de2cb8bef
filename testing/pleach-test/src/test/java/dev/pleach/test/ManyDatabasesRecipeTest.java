package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the recipe of docs/how-to/many-databases.md. */
@Tag("long")
class ManyDatabasesRecipeTest {
  private static final class Screen {
    List<Document> messages = List.of();
    Optional<SyncState> status = Optional.empty();

    void showMessages(List<Document> newestFirst) {
      messages = newestFirst;
    }

    void showStatus(SyncState state) {
      status = Optional.of(state);
    }
  }

  private final Screen screen = new Screen();

  Watch show(Database chat) {
    Watch messages =
        chat.collection("messages")
            .find()
            .sort(Sort.descending("_id"))
            .limit(50)
            .watch((newestFirst, changes) -> screen.showMessages(newestFirst));
    Watch status = chat.watchSyncState(screen::showStatus);
    return () -> {
      messages.close();
      status.close();
      chat.release();
    };
  }

  @Test
  void closedChat_besideManyChats_isUnloadedAndStillSyncs() {
    try (TestNetwork network = TestNetwork.of(1)) {
      TestDevice ann = network.device("ann");
      Database chat = ann.pleach().privateDatabase("chat");
      chat.createCollection("messages");
      Database joined =
          network.device("bob").pleach().join(chat.members().invite(InviteTerms.of(Role.WRITE)));
      for (int i = 0; i < DatabaseRegistry.ALWAYS_LOADED_MAX; i++) {
        ann.pleach().privateDatabase("idle" + i).release();
      }
      network.settle();

      show(chat).close();
      network.pass(Duration.ofMinutes(5));
      assertThat(ann.pleach().loadedDatabases()).isEmpty();
      network.disconnectAll();
      network.pass(Duration.ofDays(8));
      network.heal();
      joined.collection("messages").insertOne(Document.of("_id", "1"));
      assertThat(joined.sync(Duration.ofSeconds(30)).isDelivered()).isTrue();
      network.disconnectAll();
      Watch again = show(chat);
      network.settle();

      assertThat(screen.messages).containsExactly(Document.of("_id", "1"));
      assertThat(screen.status).get().returns(true, SyncState::isSaved);
      again.close();
    }
  }
}
