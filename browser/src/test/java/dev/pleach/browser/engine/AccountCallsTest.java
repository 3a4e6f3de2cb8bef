package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an added link and a late recovery. accounts.mjs tests the other account calls. */
@Tag("interop")
class AccountCallsTest {
  @Test
  void addRecoveryLink_preparedLink_makesTheDatabaseRecoverable() throws Exception {
    try (SimulatedPage page = new SimulatedPage(InMemNetwork.create())) {
      String created = page.call("privateDatabase", "'name': 'account'");
      page.select(Document.parse(created).text("address").orElseThrow(), "");

      String link = page.call("prepareRecoveryLink", "");
      assertThat(page.call("isRecoverable", "")).isEqualTo("false");
      page.call("addRecoveryLink", "'link': " + link);

      assertThat(page.call("isRecoverable", "")).isEqualTo("true");
    }
  }

  @Test
  void resumeRecovery_deviceHasRecoveredAndSignedOut_doesNotRecoverAgain() throws Exception {
    InMemNetwork network = InMemNetwork.create();
    try (SimulatedPage first = new SimulatedPage(network);
        SimulatedPage second = new SimulatedPage(network)) {
      String name = "'name': 'account', 'token': 'first'";
      String draft = first.call("preparePrivateDatabase", name);
      String fields = draft.substring(1, draft.length() - 1);
      String created = first.call("storePrivateDatabase", name + ", " + fields);
      String database = Document.parse(created).text("address").orElseThrow();
      first.select(database, "");
      second.select(database, "");
      String invite = "'invite': '" + Document.parse(draft).text("link").orElseThrow() + "'";
      assertThat(second.call("join", invite)).contains("\"isRecovery\":true");
      second.call("resumeRecovery", invite + ", 'observation': 'early'");
      second.awaitEvent("early: []");
      assertThat(second.call("members", "")).contains("\"isSelf\":true");

      assertThat(second.call("signOut", "")).contains("\"wasSynced\":true");
      second.call("resumeRecovery", invite + ", 'observation': 'late'");
      second.awaitEvent("late: []");

      assertThat(second.call("members", ""))
          .contains("\"isSelf\":false")
          .doesNotContain("\"isSelf\":true");
    }
  }
}
