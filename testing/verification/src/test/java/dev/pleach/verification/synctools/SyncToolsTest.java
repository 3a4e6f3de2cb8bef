package dev.pleach.verification.synctools;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@link SyncStory} through real sync tools, with the settings that the guide prints. A
 * failed test keeps its folder, which has the files and the logs of each computer.
 */
@Tag("interop")
@Tag("integration")
@Tag("extended")
class SyncToolsTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void story_syncthing_losesNothingAndRaisesNoFalseAlarm() throws IOException {
    try (IsolatedHost host = IsolatedHost.createOrSkip(folder, "syncthing", "rclone")) {
      new SyncStory(host, new Syncthing(host)).run();
    }
  }

  /** With the vendor {@code other}, rclone can compare only the sizes of the files. */
  @ParameterizedTest
  @ValueSource(strings = {"rclone", "other"})
  void story_rcloneBisync_losesNothingAndRaisesNoFalseAlarm(String vendor) throws IOException {
    try (IsolatedHost host = IsolatedHost.createOrSkip(folder, "rclone")) {
      new SyncStory(host, new RcloneBisync(host, vendor)).run();
    }
  }

  @Test
  void story_seaweedFs_losesNothingAndRaisesNoFalseAlarm() throws IOException {
    try (IsolatedHost host = IsolatedHost.createOrSkip(folder, "weed", "rclone")) {
      new SyncStory(host, new SeaweedFs(host)).run();
    }
  }
}
