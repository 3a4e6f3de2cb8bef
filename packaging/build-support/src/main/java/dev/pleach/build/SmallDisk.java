package dev.pleach.build;

import java.io.IOException;
import java.nio.file.Path;

/** Mounts a small file system in memory, for tests of a full disk. Needs Linux and root. */
public final class SmallDisk {
  /** The reason that a test gives when it is skipped because {@link #mount} has failed. */
  public static final String SKIP_REASON =
      "a full disk skipped: no disk can be mounted here, which needs Linux and root";

  private SmallDisk() {}

  /**
   * Mounts a disk on a folder, and returns false if that is impossible.
   *
   * @param size the size as {@code mount} expects it, such as {@code 40m}
   */
  public static boolean mount(Path folder, String size) throws InterruptedException {
    return run("mount", "-t", "tmpfs", "-o", "size=" + size, "pleach", folder.toString());
  }

  /** Changes the size of a mounted disk, and returns false on failure. */
  public static boolean resize(Path folder, String size) throws InterruptedException {
    return run("mount", "-o", "remount,size=" + size, folder.toString());
  }

  /** Makes a mounted disk read-only, and returns false on failure. */
  public static boolean makeReadOnly(Path folder) throws InterruptedException {
    return run("mount", "-o", "remount,ro", folder.toString());
  }

  /** Unmounts a disk, and returns false on failure. */
  public static boolean unmount(Path folder) throws InterruptedException {
    return run("umount", folder.toString());
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException _) {
      return false;
    }
  }
}
