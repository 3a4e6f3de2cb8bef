package dev.pleach.dist;

import java.nio.file.Path;

/** The source tree after the node was built, and the version that it is. */
record Sources(Path root, String version) {
  /** A file below this module's {@code src}. */
  Path file(String name) {
    return root.resolve("dist/src").resolve(name);
  }

  Path nodeTarget() {
    return root.resolve("node/target");
  }

  /** Where the files to install go. */
  Path target() {
    return root.resolve("dist/target");
  }

  /** Where they are put together. */
  Path work() {
    return target().resolve("work");
  }
}
