package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the guess whether a folder is on this device, and the option that overrides the guess. */
class FolderVolumeTest {
  @TempDir Path tempDir;

  private RemoteStorage open(Path folder, String option) {
    RemoteStorage storage = RemoteStorageProvider.openAny("folder:" + folder + option, tempDir);
    storage.contents().put(new byte[1]);
    return storage;
  }

  @ParameterizedTest
  @CsvSource({
    "'', true",
    "?saved=read, true",
    "?saved=written, false",
    "?saved=written/, false",
    "' ?Saved=WRITTEN ', false"
  })
  void open_folderBesideTheData_isOnThisDeviceUnlessOverridden(String option, boolean expected) {
    Path folder = tempDir.resolve("notes");
    try (RemoteStorage storage = open(folder, option)) {
      assertThat(storage.contents().isOnThisDevice()).isEqualTo(expected);
      assertThat(storage.address()).isEqualTo("folder:" + folder);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"?saved=yes", "?save=read", "?svaed=read", "?region=a&saved=read"})
  void open_unknownOption_namesTheValidOptions(String option) {
    assertThatThrownBy(() -> open(tempDir, option))
        .hasMessageContainingAll(option.replaceFirst("&.*", ""), "?saved=read", "?saved=written");
  }

  @Test
  void open_nameResemblesTheOption_usesTheWholeName() {
    Path folder = tempDir.resolve("sent&saved=2");
    try (RemoteStorage storage = open(folder, "")) {
      assertThat(storage.address()).isEqualTo("folder:" + folder);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a file name cannot have a question mark")
  void open_nameWithTheFormOfAnOption_isAcceptedBeforeADot() {
    Path folder = tempDir.resolve("notes?year=2");
    try (RemoteStorage storage = open(folder, "/.")) {
      assertThat(storage.address()).isEqualTo("folder:" + folder);
    }
  }

  @Test
  void open_optionGivenToTheProvider_namesTheMethodThatAcceptsIt() {
    assertThatThrownBy(() -> new FolderStorageProvider().open("folder:notes?saved=read"))
        .hasMessageContaining("RemoteStorageProvider.openAny");
  }

  @Test
  void check_secondLocalVolume_isOnThisDevice() {
    Path otherVolume = Path.of("/dev");
    assumeTrue(Files.isDirectory(otherVolume), "needs a Unix system");

    assertThat(new OwnVolumeCheck(otherVolume, List.of(tempDir)).getAsBoolean()).isTrue();
  }
}
