package dev.pleach.dist;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A system for which RocksDB, SQLite and WebRTC all have a native library. */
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

  /** Takes the names of Java's system properties, and those of a JDK's file {@code release}. */
  static Optional<Platform> of(String system, String processor) {
    String name =
        system.replaceFirst("^(Darwin|Mac.*)$", "macos").replaceFirst("^Windows.*", "windows")
            + "-"
            + processor.replace("amd64", "x86_64").replace("arm64", "aarch64");
    return Arrays.stream(values()).filter(each -> each.label().equalsIgnoreCase(name)).findFirst();
  }

  /** That of this machine. */
  static Optional<Platform> here() {
    return of(System.getProperty("os.name"), System.getProperty("os.arch"));
  }

  /** Such as {@code linux-x86_64}: in the names of archives, and of WebRTC's jars. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replaceFirst("_", "-");
  }

  boolean isLinux() {
    return label().startsWith("linux");
  }

  boolean isWindows() {
    return this == WINDOWS_X86_64;
  }

  /** The processor, as Debian and container images name it. */
  String architecture() {
    return label().endsWith("aarch64") ? "arm64" : "amd64";
  }

  String rocksDbInJar() {
    return rocksDbInJar;
  }

  /** The place in a runtime where RocksDB finds its library without unpacking it. */
  String rocksDbInRuntime() {
    if (isWindows()) {
      return "bin/rocksdbjni.dll";
    }
    return isLinux() ? "lib/librocksdbjni.so" : "lib/librocksdbjni.dylib";
  }

  /** Whether this system does without that entry of a jar. */
  boolean leavesOut(String entry) {
    String sqlite = "org/sqlite/native/";
    return entry.startsWith("librocksdbjni")
        || (entry.startsWith(sqlite) && !entry.startsWith(sqlite + sqliteFolder + "/"));
  }
}
