package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.replica.SyncReason;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the start of an application after a join, as docs/how-to/open.md describes it. */
@Tag("long")
class StartAfterJoinTest {
  private static final Document NOTE = Document.of("_id", "hedge");

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice alice = network.device("alice");
  private final Queue<Runnable> uiTasks = new ArrayDeque<>();
  private Database shared;

  /** The application of the device that was started last. */
  private App app;

  private enum Page {
    WELCOME,
    WAITING,
    NOTES
  }

  /** Records what the user sees. */
  private static final class Screen {
    Page page;
    Optional<SyncReason> reason = Optional.empty();
    Collection notes;

    void showWelcome() {
      page = Page.WELCOME;
    }

    void showWaiting() {
      page = Page.WAITING;
    }

    void showStatus(Optional<SyncReason> shown) {
      reason = shown;
    }

    void showNotes(Collection shown) {
      page = Page.NOTES;
      notes = shown;
    }
  }

  private record App(Pleach pleach, DatabaseOptions options, Screen screen, Executor uiThread) {
    void start() {
      Optional<Database> existing = pleach.databases().stream().findFirst();
      existing.ifPresentOrElse(this::open, () -> uiThread.execute(screen::showWelcome));
    }

    void onCreateClicked() {
      open(pleach.privateDatabase("notes", options));
    }

    void onJoinClicked(String link) {
      open(pleach.join(link));
    }

    void open(Database database) {
      uiThread.execute(screen::showWaiting);
      database.watchSyncState(state -> uiThread.execute(() -> screen.showStatus(state.reason())));
      if (!database.syncState().isLoading()) {
        database.createCollection("notes"); // A new database has no collection yet.
      }
      database
          .awaitCollectionAsync("notes", ChronoUnit.FOREVER.getDuration())
          .thenAcceptAsync(screen::showNotes, uiThread);
    }
  }

  @BeforeEach
  void createTheSharedDatabase() {
    shared = alice.pleach().privateDatabase("notes");
    shared.createCollection("notes").insertOne(NOTE);
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void start_firstStart_showsTheWelcomePageAndCreatesNoDatabase() {
    TestDevice bob = install("bob");

    assertThat(settledScreen().page).isEqualTo(Page.WELCOME);
    assertThat(bob.pleach().databases()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"READ", "WRITE"})
  void start_offlineAfterTheNotesHaveArrived_showsTheNotes(Role role) {
    TestDevice bob = install("bob");
    app.onJoinClicked(shared.members().invite(InviteTerms.of(role)).link());
    assertShowsTheSharedNotes();

    network.disconnectAll();
    bob.restart();

    assertShowsTheSharedNotes();
  }

  @Test
  void start_beforeAnythingHasArrived_waitsAndThenShowsTheNotes() {
    TestDevice bob = install("bob");
    network.disconnectAll();
    app.onJoinClicked(invite());
    assertWaits(SyncReason.NO_ROUTE);

    bob.restart();
    assertWaits(SyncReason.NO_ROUTE);

    network.heal();
    assertShowsTheSharedNotes();
    assertThat(app.screen().reason).isEmpty();
  }

  @Test
  void join_folderLacksTheDatabase_showsAReasonUntilTheFolderArrives() {
    String address = "folder:/cloud/notes";
    CloudFolder drive = network.cloudFolder(address);
    TestDevice bob = install("bob");
    network.disconnectAll();
    drive.setOnline(bob, false);
    network.devices().forEach(device -> device.onStart(pleach -> pleach.syncThrough(address)));
    app.onJoinClicked(invite());
    assertWaits(SyncReason.NO_ROUTE);

    drive.setOnline(bob, true);

    assertShowsTheSharedNotes();
    assertThat(app.screen().reason).isEmpty();
  }

  @Test
  void join_folderHasTheDatabase_neverReportsNoRoute() {
    String address = "folder:/cloud/notes";
    network.cloudFolder(address);
    TestDevice bob = network.device("bob");
    network.disconnectAll();
    network.devices().forEach(device -> device.onStart(pleach -> pleach.syncThrough(address)));
    String link = invite();
    network.settle();
    List<SyncReason> reasons = new ArrayList<>();

    bob.pleach().join(link).watchSyncState(state -> state.reason().ifPresent(reasons::add));
    network.settle();

    assertThat(reasons).containsOnly(SyncReason.NOT_A_MEMBER);
  }

  @Test
  void start_afterARemoval_showsTheNotesAndTheReason() {
    TestDevice bob = install("bob");
    app.onJoinClicked(invite());
    assertShowsTheSharedNotes();
    shared.members().removeDevice(bob.peerId());
    network.settle();

    bob.restart();

    assertShowsTheSharedNotes();
    assertThat(app.screen().reason).contains(SyncReason.REMOVED);
  }

  @Test
  void join_expiredInvite_showsTheReasonUntilTheUserEntersANewLink() {
    TestDevice bob = install("bob");
    network.disconnectAll();
    app.onJoinClicked(invite());
    network.pass(Duration.ofDays(8));
    assertWaits(SyncReason.NO_ROUTE);
    network.heal();
    assertWaits(SyncReason.INVITE_EXPIRED);
    bob.restart();
    assertWaits(SyncReason.INVITE_EXPIRED);

    bob.pleach().join(invite());

    assertShowsTheSharedNotes();
  }

  @Test
  void join_usedInvite_showsTheReasonUntilTheUserEntersANewLink() {
    String link = invite();
    network.device("carol").pleach().join(link);
    network.settle();
    TestDevice bob = install("bob");
    app.onJoinClicked(link);
    assertWaits(SyncReason.INVITE_USED);

    bob.pleach().join(invite());

    assertShowsTheSharedNotes();
  }

  @Test
  void join_crashAtEachWrite_succeedsWithTheSameLink() {
    for (int write = 1; ; write++) {
      TestDevice bob = install("bob" + write);
      String link = invite();
      if (!crashes(bob, write, () -> app.onJoinClicked(link))) {
        assertThat(write).isGreaterThan(1);
        return;
      }
      if (settledScreen().page == Page.WELCOME) {
        app.onJoinClicked(link);
      } else if (app.screen().page == Page.WAITING) {
        assertWaits(SyncReason.NOT_A_MEMBER);
        bob.pleach().join(link);
      }
      assertShowsTheSharedNotes();
      bob.stop();
    }
  }

  @Test
  void create_crashAtEachWrite_endsWithOneUsableDatabase() {
    for (int write = 1; ; write++) {
      TestDevice bob = install("bob" + write);
      if (!crashes(bob, write, () -> app.onCreateClicked())) {
        assertThat(write).isGreaterThan(1);
        return;
      }
      if (settledScreen().page == Page.WELCOME) {
        app.onCreateClicked();
      }
      assertThat(settledScreen().page).isEqualTo(Page.NOTES);
      app.screen().notes.insertOne(NOTE);
      assertThat(bob.pleach().databases()).hasSize(1);
      bob.stop();
    }
  }

  /** Returns true if the action reaches the write. The device has then crashed and restarted. */
  private static boolean crashes(TestDevice device, int write, Runnable action) {
    device.crashAtWrite(write, CrashPoint.AFTER_COMMIT);
    try {
      action.run();
      return false;
    } catch (ProcessEndedException e) {
      device.start();
      return true;
    }
  }

  private TestDevice install(String name) {
    return network
        .device(name)
        .onStart(
            pleach -> {
              app = new App(pleach, DatabaseOptions.defaults(), new Screen(), uiTasks::add);
              app.start();
            });
  }

  private String invite() {
    return shared.members().invite(InviteTerms.of(Role.WRITE)).link();
  }

  private Screen settledScreen() {
    network.settle();
    while (!uiTasks.isEmpty()) {
      uiTasks.remove().run();
    }
    return app.screen();
  }

  private void assertWaits(SyncReason reason) {
    assertThat(settledScreen().page).isEqualTo(Page.WAITING);
    assertThat(app.screen().reason).contains(reason);
  }

  private void assertShowsTheSharedNotes() {
    assertThat(settledScreen().page).isEqualTo(Page.NOTES);
    assertThat(app.screen().notes.find().toList()).containsExactly(NOTE);
    assertThat(app.pleach().databases()).extracting(Database::id).containsExactly(shared.id());
  }
}
