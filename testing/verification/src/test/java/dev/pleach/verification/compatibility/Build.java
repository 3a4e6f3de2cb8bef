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

  /** The commit that {@code .ci/earlier-build} builds. */
  EARLIER;

  /** Returns the class path of this build. Skips the calling test if the build is missing. */
  String classPath() {
    if (this == CURRENT) {
      return System.getProperty("java.class.path");
    }
    Path jars = Repository.root().resolve("target/earlier-build/c572e09d");
    assumeTrue(Files.isDirectory(jars), "the earlier build is missing: run .ci/earlier-build");
    return jars + File.separator + "*";
  }
}
