package dev.pleach.dist;

import java.nio.file.Path;

/** The source tree after the node was built, and its version. */
record SourceTree(Path root, String version) {
  /** Returns a file below this module's {@code src}. */
  Path file(String name) {
    return root.resolve("packaging/dist/src").resolve(name);
  }

  Path nodeTarget() {
    return root.resolve("node/target");
  }

  /** Returns the output folder for the distribution files. */
  Path target() {
    return root.resolve("packaging/dist/target");
  }

  /** Returns the folder in which the distribution files are assembled. */
  Path work() {
    return target().resolve("work");
  }
}
