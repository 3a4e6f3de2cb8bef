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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how folder storage handles the changes that users and sync tools make to a folder. */
@Tag("long")
class FolderStorageTest {
  private static final byte[] CONTENT = "a hedge of hornbeam".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path tempDir;
  private Path root;
  private ContentStore contents;
  private NameSystem names;

  @BeforeEach
  void open() {
    root = tempDir.resolve("shared");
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
  void putAndWrite_useDocumentedFileLayout() {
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
  void get_corruptContent_isEmptyUntilPutAgain(String corrupt) throws IOException {
    Digest name = contents.put(CONTENT);
    Path file = root.resolve(files().get(0));
    Files.writeString(file, corrupt);

    assertThat(contents.get(name)).isEmpty();
    assertThat(contents.has(name, CONTENT.length)).isEqualTo(corrupt.length() == CONTENT.length);

    contents.put(CONTENT);
    assertThat(contents.get(name)).contains(CONTENT);
  }

  @Test
  void put_existingContent_doesNotRewriteTheFile() throws IOException {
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
  void conflictCopyOfRecord_canBeListedReadAndDeleted(String copy) throws IOException {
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
  void duplicateDirectoriesOfSyncTools_areReadAsOne(
      String shared, String contentsName, String recordsName, String folder, int suffixIndex)
      throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Digest name = Digest.sha256(new byte[] {7});
    String directory = name.hex().substring(0, 2) + List.of("", " (1)", " 2").get(suffixIndex);
    Path otherRoot = Files.createDirectories(tempDir.resolve(shared));
    Path content = Files.createDirectories(otherRoot.resolve(contentsName).resolve(directory));
    Files.write(content.resolve(name.hex()), new byte[] {7});
    Path records = Files.createDirectories(otherRoot.resolve(recordsName).resolve(folder));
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
  void list_nonRegularFile_isListedAsRecord() throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Path specialFile = Path.of("/dev/null");
    Files.createSymbolicLink(root.resolve("records/f/b1"), specialFile);

    assertThat(names.list("f")).containsOnlyKeys("f/a1", "f/b1");
  }

  @Test
  void fileEvictedToIcloud_isNotTreatedAsMissing() throws IOException {
    Digest name = contents.put(CONTENT);
    names.write("f/a1", CONTENT, Optional.empty());
    for (String file : files()) {
      Path evicted = root.resolve(file);
      Files.move(evicted, evicted.resolveSibling("." + evicted.getFileName() + ".icloud"));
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
  void list_systemAndTemporaryFiles_areIgnored(String file) throws IOException {
    names.write("f/a1", CONTENT, Optional.empty());
    Files.writeString(root.resolve("records/f").resolve(file), "x");

    assertThat(names.list("f")).containsOnlyKeys("f/a1");
    assertThat(names.read("f/" + file)).isEmpty();
  }

  @Test
  void unrelatedFilesAndInvalidNames_areIgnored() throws IOException {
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
  void tempFileLeftByCrash_isDeletedOnlyWhenOld() throws IOException {
    Files.createDirectory(root);
    Path old = Files.writeString(root.resolve("~pleach-1.tmp"), "x");
    Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    Path recent = Files.writeString(root.resolve("~pleach-2.tmp"), "x");

    contents.put(CONTENT);

    assertThat(old).doesNotExist();
    assertThat(recent).exists();
  }

  @Test
  void put_missingParentDirectory_throwsAndCreatesNothing() throws IOException {
    RemoteStorage storage = RemoteStorageProvider.openAny("folder:" + tempDir.resolve("no/such"));

    assertThatThrownBy(() -> storage.contents().put(CONTENT))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("'" + tempDir.resolve("no/such") + "'")
        .hasMessageContaining("'" + tempDir.resolve("no") + "'");
    assertThat(tempDir.resolve("no")).doesNotExist();

    Files.createDirectory(tempDir.resolve("no"));
    assertThat(storage.contents().has(storage.contents().put(CONTENT), CONTENT.length)).isTrue();
  }

  @Test
  void removedFolder_isNotRecreated() throws IOException {
    Digest name = contents.put(CONTENT);
    Path moved = Files.move(root, tempDir.resolve("away"));

    assertThatThrownBy(() -> contents.put(CONTENT)).hasMessageContaining("no longer exists");
    assertThatThrownBy(() -> contents.get(name)).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> names.list("f")).isInstanceOf(StorageException.class);
    assertThat(root).doesNotExist();
    Files.move(moved, root);
    assertThat(contents.get(name)).contains(CONTENT);
  }

  /**
   * The folder is still on the same disk, so a user has emptied it and no drive has been removed.
   */
  @Test
  void emptiedFolder_isUsedAgain() throws IOException {
    Digest name = contents.put(CONTENT);
    Files.move(root, tempDir.resolve("away"));
    Files.createDirectory(root);

    assertThat(contents.get(name)).isEmpty();
    assertThat(names.list("f")).isEmpty();
    contents.put(CONTENT);
    assertThat(contents.get(name)).contains(CONTENT);
  }

  @Test
  void put_mountPointWithoutDrive_createsNoFolder() throws IOException {
    Path drives = Files.createDirectories(tempDir.resolve("media/ann")).getParent();
    for (String path : List.of("ann/STICK", "ann")) {
      Path stick = drives.resolve(path);
      FolderContentStore store =
          new FolderContentStore(new Folder(stick, List.of(drives)), () -> false);
      assertThatThrownBy(() -> store.put(CONTENT))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("no drive is plugged in at '" + stick + "'")
          .hasMessageContaining("create '" + stick.resolve("contents") + "'");
      assertThat(drives.resolve("ann")).isEmptyDirectory();
    }
    Files.createDirectories(drives.resolve("ann/disk/contents"));
    Folder disk = new Folder(drives.resolve("ann/disk"), List.of(drives));
    assertThat(new FolderRecordStore(disk).list("f")).isEmpty();
  }

  @Test
  void parse_commonAddressForms_areNormalized() {
    Path home = Path.of(System.getProperty("user.home"));
    Path workingDirectory = Path.of("").toAbsolutePath();

    assertThat(FolderAddress.parse("folder:~/notes")).isEqualTo(home.resolve("notes"));
    assertThat(FolderAddress.parse("folder:~")).isEqualTo(home);
    assertThat(FolderAddress.parse("folder:notes")).isEqualTo(workingDirectory.resolve("notes"));
    assertThat(FolderAddress.parse("folder: ./notes/ "))
        .isEqualTo(workingDirectory.resolve("notes"));
    assertThat(RemoteStorageProvider.openAny("folder:" + root + "/../shared/").address())
        .isEqualTo("folder:" + root);
  }

  @Test
  void open_invalidAddress_throws() throws IOException {
    Path file = Files.writeString(tempDir.resolve("file"), "x");
    for (String address : List.of("folder:", "folder:  ", "folder:~bob/notes", "folder:" + file)) {
      assertThatThrownBy(() -> RemoteStorageProvider.openAny(address))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("'" + address + "'")
          .hasMessageContaining("folder:/path/to/folder");
    }
  }
}
