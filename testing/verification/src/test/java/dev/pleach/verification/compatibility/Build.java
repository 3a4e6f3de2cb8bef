package dev.pleach.verification.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/** A version of Pleach that a {@link PeerProcess} can run. */
enum Build {
  /** The code under test. */
  CURRENT,

  /** The last release, whose jars {@code .ci/earlier-build} compiles. */
  EARLIER;

  static final Path EARLIER_JARS = Repository.root().resolve("target/earlier-build/a2c60a867");

  /** Returns the class path of this build. Skips the calling test if the build is missing. */
  String classPath() {
    if (this == CURRENT) {
      return System.getProperty("java.class.path");
    }
    assumeTrue(
        Files.isDirectory(EARLIER_JARS), "the earlier build is missing: run .ci/earlier-build");
    return EARLIER_JARS + File.separator + "*";
  }
}
