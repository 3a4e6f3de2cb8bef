package dev.pleach.verification.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/** A version of Pleach that a {@link PeerProcess} can run. */
enum Build {
  /** The code under test. */
  CURRENT(""),

  /** A build without the revocation of erasures, stored rules and the current merge rules. */
  EARLIER("c572e09d"),

  /** The build whose stores, files, tests and examples must work with the code under test. */
  RECENT("63308449"),

  /** A build in which an admin cannot repeat the removal of a device, and no host is scanned. */
  SINGLE_REMOVAL("ff9e5464");

  /** The name of the folder that {@code .ci/earlier-build} creates. */
  private final String commit;

  Build(String commit) {
    this.commit = commit;
  }

  /** Returns the class path of this build. Skips the calling test if the build is missing. */
  String classPath() {
    if (this == CURRENT) {
      return System.getProperty("java.class.path");
    }
    Path jars = Repository.root().resolve("target/earlier-build").resolve(commit);
    assumeTrue(Files.isDirectory(jars), "the earlier build is missing: run .ci/earlier-build");
    return jars + File.separator + "*";
  }
}
