package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.InvalidArchiveException;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.UserSettings;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.Archives;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backups of a host that consist of several archives, in a stream or in a folder. */
@Tag("long")
class SeveralArchivesTest extends HostFixture {
  private static final BackupOptions SEVERAL = BackupOptions.defaults().withDatabasesPerArchive(1);

  @TempDir private Path folder;

  @BeforeEach
  void hostThreeDatabases() {
    hostAt(database(owner), host);
    signUp("ann");
    signUp("bob");
  }

  private Database signUp(String user) {
    Database database = network.device(user).pleach().privateDatabase("app");
    database.createCollection("notes").insertOne(Document.of("_id", user));
    database.hostAt(host.address().text(), user);
    return database;
  }

  private List<Path> archives() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".car")).sorted().toList();
    }
  }

  private List<String> users() {
    return host.pleach().hostedUsers().stream().map(HostedUser::name).toList();
  }

  private void emptyTheHost() {
    network.partition(host);
    host.restore(emptyHost);
  }

  @Test
  void restore_stream_restoresUsersDocumentsAndAttachments() throws IOException {
    Attachment photo = photoOfLostPhone();
    Attachment own = put(host);
    host.pleach()
        .publicDatabase("own")
        .createCollection("photos")
        .insertOne(Document.of("photo", own));
    owner.stop();
    List<HostedUser> users = host.pleach().hostedUsers();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<Long> progress = new ArrayList<>();
    BackupResult backup =
        host.pleach()
            .backup(
                out, SEVERAL.withProgress((at, of) -> progress.add(100 * at / Math.max(1, of))));
    host.restore(emptyHost);

    RestoreResult restored = host.pleach().restore(new ByteArrayInputStream(out.toByteArray()));

    assertThat(backup.warnings()).isEmpty();
    assertThat(progress.get(0)).isLessThan(50);
    assertThat(progress).endsWith(100L);
    assertThat(restored.warnings()).isEmpty();
    assertThat(restored.databases()).hasSize(4);
    assertThat(restored.blocks()).isEqualTo(backup.blocks());
    assertThat(host.pleach().hostedUsers()).isEqualTo(users);
    assertThat(host.pleach().findDatabase("own")).isPresent();
    assertThat(host.pleach().attachments().isLocal(own)).isTrue();
    TestDevice next = join(network.device("next"), created.recoveryInvite());
    assertThat(next.pleach().sync(TIMEOUT).isComplete()).isTrue();
    assertNotes(next, "first", "receipt");
    assertReads(next, photo);
  }

  @Test
  void restore_usersWithSettings_keepsTheSettingsAndRevertsNoLaterChange() throws IOException {
    UserSettings paid = UserSettings.DEFAULT.withBytesMax(5_000_000).withDatabasesMax(9);
    UserSettings blocked = UserSettings.DEFAULT.withBlocked(true);
    host.pleach().hosting().updateSettings("ann", any -> paid);
    host.pleach().hosting().updateSettings("bob", any -> blocked);
    host.pleach().hosting().updateSettings("deleted", any -> blocked);
    Database ofBob = network.device("bob").pleach().privateDatabase("app");
    for (BackupOptions options : List.of(BackupOptions.defaults(), SEVERAL)) {
      host.pleach().backup(folder, options);
      host.restore(emptyHost);

      host.pleach().restore(folder);

      assertThat(host.pleach().hosting().settings("ann")).isEqualTo(paid);
      assertThat(host.pleach().hosting().settings("deleted")).isEqualTo(blocked);
      ofBob.collection("notes").insertOne(Document.of("text", "while blocked"));
      network.device("bob").pleach().sync(TIMEOUT);
      assertThat(ofBob.syncState().isSaved()).isFalse();
    }
    host.pleach().hosting().updateSettings("bob", any -> UserSettings.DEFAULT);

    host.pleach().restore(folder);

    assertThat(host.pleach().hosting().settings("bob")).isEqualTo(UserSettings.DEFAULT);
  }

  @Test
  void restore_streamEndsAfterAnyArchive_isRejected() throws IOException {
    host.pleach().backup(folder, SEVERAL);
    emptyTheHost();
    ByteArrayOutputStream cut = new ByteArrayOutputStream();
    for (int count = 1; count <= 3; count++) {
      cut.write(Files.readAllBytes(archives().get(count - 1)));

      assertThatThrownBy(() -> host.pleach().restore(new ByteArrayInputStream(cut.toByteArray())))
          .isInstanceOf(InvalidArchiveException.class)
          .hasMessageContaining("only " + count + " of its 4 archives");
      assertThat(users()).hasSize(count);
    }
    assertThat(Archives.documents(Files.readAllBytes(archives().get(0))).refusal()).isPresent();
  }

  @Test
  void restore_folderLacksAFile_isRejectedAndTheOtherArchivesRestore() throws IOException {
    host.pleach().backup(folder, SEVERAL);
    emptyTheHost();
    Files.delete(archives().get(0));

    assertThatThrownBy(() -> host.pleach().restore(folder))
        .hasMessageContaining("0001.car is missing");
    Files.delete(folder.resolve("backup.index"));
    assertThatThrownBy(() -> host.pleach().restore(folder))
        .hasMessageContaining("backup.index is missing");
    assertThat(users()).isEmpty();

    for (Path archive : archives()) {
      assertThatThrownBy(() -> host.pleach().restore(archive)).hasMessageContaining("incomplete");
    }
    assertThat(users()).hasSize(2);
  }

  @Test
  void restore_folderHasAnArchiveOfAnotherBackupOrOneTwice_isRejected() throws IOException {
    host.pleach().backup(folder, SEVERAL);
    byte[] earlier = Files.readAllBytes(archives().get(1));
    host.pleach().backup(folder, SEVERAL);

    Files.write(archives().get(1), earlier);
    assertThatThrownBy(() -> host.pleach().restore(folder)).hasMessageContaining("another backup");

    Files.write(archives().get(1), Files.readAllBytes(archives().get(0)));
    assertThatThrownBy(() -> host.pleach().restore(folder)).hasMessageContaining("only 3 of its 4");
  }

  @Test
  void backup_fails_keepsThePreviousBackupUntilTheNextSuccess() throws IOException {
    host.pleach().backup(folder, SEVERAL);
    List<Path> previous = archives();
    signUp("cat");
    // The steps include the preparation of four databases, and the first archives.
    for (int step = 1; step <= 20; step++) {
      TransferProgress failing =
          atStep(
              step,
              () -> {
                throw new IllegalStateException("interrupted");
              });
      assertThatThrownBy(() -> host.pleach().backup(folder, SEVERAL.withProgress(failing)))
          .hasMessage("interrupted");
      assertThat(archives()).isEqualTo(previous);
    }
    Path leftByKill = Files.copy(previous.get(0), folder.resolve("backup-0-0001.car"));
    Path unrelated = Files.writeString(folder.resolve("notes.txt"), "kept");
    assertThat(host.pleach().restore(folder).databases()).hasSize(3);

    host.pleach().backup(folder, SEVERAL);

    assertThat(archives())
        .hasSize(5)
        .doesNotContainAnyElementsOf(previous)
        .doesNotContain(leftByKill);
    assertThat(unrelated).exists();
    emptyTheHost();
    host.pleach().restore(folder);
    assertThat(users()).containsExactly("ann", "bob", "cat", "user");
  }

  @Test
  void backup_anotherBackupWritesToTheFolder_fails() throws IOException {
    TransferProgress second =
        (at, of) ->
            assertThatThrownBy(() -> host.pleach().backup(folder))
                .hasMessageContaining("another backup");

    host.pleach().backup(folder, SEVERAL.withProgress(second));

    assertThat(host.pleach().restore(folder).databases()).hasSize(3);
  }

  @Test
  void backup_tenantsSignUpAndAreDeletedAtAnyStep_restoresWithoutWarnings() throws IOException {
    boolean hasChanged = true;
    for (int step = 1; hasChanged; step++) {
      DatabaseId leaving = signUp("leaving" + step).id();
      String user = "new" + step;
      List<DatabaseId> added = new ArrayList<>();
      Runnable change =
          () -> {
            host.pleach().deleteDatabase(leaving, UnsentChanges.DISCARD);
            added.add(signUp(user).id());
          };
      BackupOptions options = BackupOptions.defaults().withDatabasesPerArchive(2);

      assertThat(
              host.pleach().backup(folder, options.withProgress(atStep(step, change))).warnings())
          .isEmpty();

      TestDevice copy = newHost("copy" + step, 1_000_000);
      network.partition(copy);
      assertThat(copy.pleach().restore(folder).warnings()).isEmpty();
      List<String> restored = copy.pleach().hostedUsers().stream().map(HostedUser::name).toList();
      assertThat(restored).contains("ann", "bob", "user");
      assertThat(copy.pleach().databaseCount())
          .as("no database lacks its user")
          .isEqualTo(restored.size());
      if (step == 1) {
        assertThat(restored).containsExactly("ann", "bob", user, "user");
      }
      copy.stop();
      added.forEach(id -> host.pleach().deleteDatabase(id, UnsentChanges.DISCARD));
      hasChanged = !added.isEmpty();
    }
  }

  /** Returns a listener that runs an action at one of its calls. */
  private static TransferProgress atStep(int step, Runnable action) {
    AtomicInteger left = new AtomicInteger(step);
    return new TransferProgress() {
      @Override
      public void at(long blocks, long total) {
        if (left.decrementAndGet() == 0) {
          action.run();
        }
      }

      @Override
      public void onBlocksRead(long blocks) {
        at(0, 0);
      }

      @Override
      public void onDatabasesDone(long databases, long total) {
        at(0, 0);
      }
    };
  }

  @Test
  void backupAndRestore_manyDatabases_loadOnlyAPartOfTheDatabases() throws IOException {
    int count = 500;
    for (int i = 0; i < count; i++) {
      host.pleach().publicDatabase("database" + i).release();
    }
    host.restart();
    List<Integer> loaded = new ArrayList<>();
    TransferProgress sampler =
        new TransferProgress() {
          @Override
          public void at(long blocks, long total) {}

          @Override
          public void onDatabasesDone(long databases, long total) {
            loaded.add(host.pleach().loadedDatabases().size());
          }
        };

    host.pleach().backup(folder, BackupOptions.defaults().withProgress(sampler));
    emptyTheHost();
    RestoreResult restored;
    try (InputStream in = Files.newInputStream(archives().get(0))) {
      restored = host.pleach().restore(in, sampler);
    }

    assertThat(loaded).hasSizeGreaterThan(count).allMatch(size -> size < count / 2);
    assertThat(restored.databases()).hasSize(count + 3);
    assertThat(restored.databases().stream().flatMap(one -> one.name().stream())).hasSize(count);
  }
}
