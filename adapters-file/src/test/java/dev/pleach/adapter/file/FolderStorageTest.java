package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.port.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how folder storage handles the changes that users and sync tools make to a folder. */
class FolderStorageTest {
  private static final byte[] CONTENT = "a hedge of hornbeam".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path place;
  private Path root;
  private ContentStore contents;
  private NameSystem names;

  @BeforeEach
  void open() {
    root = place.resolve("shared");
    RemoteStorage storage = RemoteStorageProvider.openAny("folder:" + root);
    contents = storage.contents();
    names = storage.names();
  }

  private List<String> files() {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile)
          .map(file -> root.relativize(file).toString().replace('\\', '/'))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void filesLieWhereOtherProgramsFindThem() {
    String hex = contents.put(CONTENT).hex();
    names.write("devices/a-1", CONTENT, Optional.empty());

    assertThat(files())
        .containsExactly("contents/" + hex.substring(0, 2) + "/" + hex, "records/devices/a-1");
  }

  /**
   * Covers a placeholder that a sync tool has not downloaded yet, a truncated file, a flipped bit
   * and extra bytes.
   */
  @ParameterizedTest
  @ValueSource(strings = {"", "a hedge", "a hedge of Hornbeam", "a hedge of hornbeam and more"})
  void contentThatIsDamaged_isNotThereUntilItIsPutAgain(String damaged) throws IOException {
    Digest name = contents.put(CONTENT);
    Path file = root.resolve(files().get(0));
    Files.writeString(file, damaged);

    assertThat(contents.get(name)).isEmpty();
    assertThat(contents.has(name, CONTENT.length)).isEqualTo(damaged.length() == CONTENT.length);

    contents.put(CONTENT);
    assertThat(contents.get(name)).contains(CONTENT);
  }

  @Test
  void contentThatIsThere_isNotWrittenAgain() throws IOException {
    contents.put(CONTENT);
    Path file = root.resolve(files().get(0));
    FileTime before = FileTime.fromMillis(1_000_000_000_000L);
    Files.setLastModifiedTime(file, before);

    contents.put(CONTENT);

    assertThat(Files.getLastModifiedTime(file)).isEqualTo(before);
  }

  /**
   * The names follow the conventions of Syncthing, Dropbox, Nextcloud, OneDrive, Google Drive and
   * iCloud.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a1.sync-conflict-20260102-101112-ABCDEFG",
        "a1 (Ann's conflicted copy 2026-01-02)",
        "a1 (conflicted copy 2026-01-02 101112)",
        "a1-ANNS-PC",
        "a1 (1)",
        "a1 2"
      })
  void copiesThatToolsMakeOfARecord_areListedReadAndDeleted(String copy) throws IOException {
    String version = names.write("f/a1", CONTENT, Optional.empty()).orElseThrow();
    Files.writeString(root.resolve("records/f").resolve(copy), "other");

    assertThat(names.list("f")).containsOnlyKeys("f/a1", "f/" + copy);
    NameSystem.Named read = names.read("f/" + copy).orElseThrow();
    assertThat(read.bytes()).asString(StandardCharsets.US_ASCII).isEqualTo("other");
    assertThat(names.list("f")).containsEntry("f/" + copy, read.version());

    names.delete("f/" + copy);
    assertThat(names.list("f")).containsExactly(java.util.Map.entry("f/a1", version));
  }

  /**
   * Google Drive and iCloud use these names when two devices have created the same directory
   * concurrently.
   */
  @ParameterizedTest
  @CsvSource({
    "shared (1), contents, records, f, 0",
    "shared 2, contents, records, f, 0",
    "shared, contents (1), records (1), f, 0",
    "shared, contents, records, f (1), 1",
    "shared, contents, records 2, f 2, 2",
    "shared (1), contents (1), records (1), f (1), 1"
  })
  void foldersOfOneNameThatToolsKeepApart_areReadAsOne(
      String shared, String contentsThere, String recordsThere, String folder, int form)
      throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Digest name = Digest.sha256(new byte[] {7});
    String directory = name.hex().substring(0, 2) + List.of("", " (1)", " 2").get(form);
    Path there = Files.createDirectories(place.resolve(shared));
    Path content = Files.createDirectories(there.resolve(contentsThere).resolve(directory));
    Files.write(content.resolve(name.hex()), new byte[] {7});
    Path records = Files.createDirectories(there.resolve(recordsThere).resolve(folder));
    Files.writeString(records.resolve("b1"), "theirs");
    Files.writeString(records.resolve("a1"), "other");

    assertThat(contents.get(name)).contains(new byte[] {7});
    assertThat(contents.has(name, 1)).isTrue();
    assertThat(names.list("f")).containsOnlyKeys("f/a1", "f/b1", "f/a1 of folder 2");
    NameSystem.Named theirs = names.read("f/b1").orElseThrow();
    assertThat(names.write("f/b1", CONTENT, Optional.of(theirs.version()))).isPresent();
    assertThat(records.resolve("b1")).hasBinaryContent(CONTENT);
  }

  /** Emulates how Java sees files that OneDrive shares over a network. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no /dev/null")
  void whatIsNoRegularFile_isARecordAllTheSame() throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Path odd = Path.of("/dev/null");
    Files.createSymbolicLink(root.resolve("records/f/b1"), odd);

    assertThat(names.list("f")).containsOnlyKeys("f/a1", "f/b1");
  }

  @Test
  void whatICloudHasTakenOffTheDevice_isNotTakenForMissing() throws IOException {
    Digest name = contents.put(CONTENT);
    names.write("f/a1", CONTENT, Optional.empty());
    for (String file : files()) {
      Path taken = root.resolve(file);
      Files.move(taken, taken.resolveSibling("." + taken.getFileName() + ".icloud"));
    }

    assertThat(contents.has(name, CONTENT.length)).isTrue();
    assertThatThrownBy(() -> contents.get(name))
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll(name.hex(), "iCloud");
    assertThatThrownBy(() -> names.list("f"))
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll("a1", "on this device");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".DS_Store",
        "._a1",
        ".a1.icloud",
        "desktop.ini",
        "Thumbs.db",
        "~$a1",
        "a1~",
        "~pleach-1.tmp",
        ".syncthing.a1.tmp",
        "~syncthing~a1.tmp",
        "a1.part",
        ".a1.~3ab2",
        "a1.!sync"
      })
  void filesOfSystemsAndUnfinishedOnes_areNoRecords(String file) throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Files.writeString(root.resolve("records/f").resolve(file), "x");

    assertThat(names.list("f")).containsOnlyKeys("f/a1");
    assertThat(names.read("f/" + file)).isEmpty();
  }

  @Test
  void whatIsNoRecord_doesNoHarm() throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Files.createDirectory(root.resolve("records/f/folder"));
    Files.write(root.resolve("records/f/photo.jpg"), new byte[NameSystem.RECORD_BYTES_MAX + 1]);
    Files.writeString(root.resolve("records/file"), "x");

    assertThat(names.list("f")).containsOnlyKeys("f/a1");
    assertThat(names.list("file")).isEmpty();
    assertThat(names.list("..")).isEmpty();
    assertThat(names.read("f/../f/a1")).isEmpty();
    names.delete("../contents");
    names.delete("f/..");
    assertThat(names.list("f")).containsOnlyKeys("f/a1");
  }

  @Test
  void whatADeadProcessHasLeft_isRemovedOnceItIsOld() throws IOException {
    Files.createDirectory(root);
    Path old = Files.writeString(root.resolve("~pleach-1.tmp"), "x");
    Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    Path young = Files.writeString(root.resolve("~pleach-2.tmp"), "x");

    contents.put(CONTENT);

    assertThat(old).doesNotExist();
    assertThat(young).exists();
  }

  @Test
  void folderWhoseParentIsMissing_isNotMade() throws IOException {
    RemoteStorage storage = RemoteStorageProvider.openAny("folder:" + place.resolve("no/such"));

    assertThatThrownBy(() -> storage.contents().put(CONTENT))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("'" + place.resolve("no/such") + "'")
        .hasMessageContaining("'" + place.resolve("no") + "'");
    assertThat(place.resolve("no")).doesNotExist();

    Files.createDirectory(place.resolve("no"));
    assertThat(storage.contents().has(storage.contents().put(CONTENT), CONTENT.length)).isTrue();
  }

  @Test
  void folderThatHasGone_doesNotBeginAnew() throws IOException {
    Digest name = contents.put(CONTENT);
    Path away = Files.move(root, place.resolve("away"));

    assertThatThrownBy(() -> contents.put(CONTENT)).hasMessageContaining("no longer exists");
    assertThatThrownBy(() -> contents.get(name)).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> names.list("f")).isInstanceOf(StorageException.class);
    assertThat(root).doesNotExist();
    Files.move(away, root);
    assertThat(contents.get(name)).contains(CONTENT);
  }

  /**
   * The folder is still on the same disk, so a user has emptied it and no drive has been removed.
   */
  @Test
  void folderThatSomebodyHasEmptied_isFilledAgain() throws IOException {
    Digest name = contents.put(CONTENT);
    Files.move(root, place.resolve("away"));
    Files.createDirectory(root);

    assertThat(contents.get(name)).isEmpty();
    assertThat(names.list("f")).isEmpty();
    contents.put(CONTENT);
    assertThat(contents.get(name)).contains(CONTENT);
  }

  @Test
  void whereDrivesArePluggedIn_noFolderIsMadeWithoutOne() throws IOException {
    Path drives = Files.createDirectories(place.resolve("media/ann")).getParent();
    for (String path : List.of("ann/STICK", "ann")) {
      Path stick = drives.resolve(path);
      FolderContents store = new FolderContents(new Folder(stick, List.of(drives)));
      assertThatThrownBy(() -> store.put(CONTENT))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("no drive is plugged in at '" + stick + "'")
          .hasMessageContaining("create '" + stick.resolve("contents") + "'");
      assertThat(drives.resolve("ann")).isEmptyDirectory();
    }
    Files.createDirectories(drives.resolve("ann/disk/contents"));
    Folder disk = new Folder(drives.resolve("ann/disk"), List.of(drives));
    assertThat(new FolderRecords(disk).list("f")).isEmpty();
  }

  @Test
  void addressesAsPeopleTypeThem_nameTheSameFolder() {
    Path home = Path.of(System.getProperty("user.home"));
    Path here = Path.of("").toAbsolutePath();

    assertThat(FolderAddress.path("folder:~/notes")).isEqualTo(home.resolve("notes"));
    assertThat(FolderAddress.path("folder:~")).isEqualTo(home);
    assertThat(FolderAddress.path("folder:notes")).isEqualTo(here.resolve("notes"));
    assertThat(FolderAddress.path("folder: ./notes/ ")).isEqualTo(here.resolve("notes"));
    assertThat(RemoteStorageProvider.openAny("folder:" + root + "/../shared/").address())
        .isEqualTo("folder:" + root);
  }

  @Test
  void addressesThatNameNoFolder_areRefused() throws IOException {
    Path file = Files.writeString(place.resolve("file"), "x");
    for (String address : List.of("folder:", "folder:  ", "folder:~bob/notes", "folder:" + file)) {
      assertThatThrownBy(() -> RemoteStorageProvider.openAny(address))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("'" + address + "'")
          .hasMessageContaining("folder:/path/to/folder");
    }
  }
}
