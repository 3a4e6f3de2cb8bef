package dev.pleach.dist;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * An operating system and processor for which RocksDB, SQLite and WebRTC all have a native library.
 */
enum Platform {
  LINUX_X86_64("librocksdbjni-linux64.so", "Linux/x86_64"),
  LINUX_AARCH64("librocksdbjni-linux-aarch64.so", "Linux/aarch64"),
  MACOS_X86_64("librocksdbjni-osx-x86_64.jnilib", "Mac/x86_64"),
  MACOS_AARCH64("librocksdbjni-osx-arm64.jnilib", "Mac/aarch64"),
  WINDOWS_X86_64("librocksdbjni-win64.dll", "Windows/x86_64");

  private final String rocksDbInJar;
  private final String sqliteFolder;

  Platform(String rocksDbInJar, String sqliteFolder) {
    this.rocksDbInJar = rocksDbInJar;
    this.sqliteFolder = sqliteFolder;
  }

  /**
   * Returns the platform for an operating system and a processor. Accepts the names from Java's
   * system properties, and those from a JDK's {@code release} file.
   */
  static Optional<Platform> of(String system, String processor) {
    String name =
        system.replaceFirst("^(Darwin|Mac.*)$", "macos").replaceFirst("^Windows.*", "windows")
            + "-"
            + processor.replace("amd64", "x86_64").replace("arm64", "aarch64");
    return Arrays.stream(values()).filter(each -> each.label().equalsIgnoreCase(name)).findFirst();
  }

  /** Returns the platform of this machine. */
  static Optional<Platform> current() {
    return of(System.getProperty("os.name"), System.getProperty("os.arch"));
  }

  /**
   * Returns the label that the names of archives and of WebRTC's jars use, such as {@code
   * linux-x86_64}.
   */
  String label() {
    return name().toLowerCase(Locale.ROOT).replaceFirst("_", "-");
  }

  boolean isLinux() {
    return label().startsWith("linux");
  }

  boolean isWindows() {
    return this == WINDOWS_X86_64;
  }

  /** Returns the processor name that Debian and container images use. */
  String architecture() {
    return label().endsWith("aarch64") ? "arm64" : "amd64";
  }

  String rocksDbInJar() {
    return rocksDbInJar;
  }

  /** Returns the path in a runtime at which RocksDB finds its library without unpacking it. */
  String rocksDbInRuntime() {
    if (isWindows()) {
      return "bin/rocksdbjni.dll";
    }
    return isLinux() ? "lib/librocksdbjni.so" : "lib/librocksdbjni.dylib";
  }

  /** Returns true if this platform does not need the given jar entry. */
  boolean excludes(String entry) {
    String sqlite = "org/sqlite/native/";
    return entry.startsWith("librocksdbjni")
        || (entry.startsWith(sqlite) && !entry.startsWith(sqlite + sqliteFolder + "/"));
  }
}
