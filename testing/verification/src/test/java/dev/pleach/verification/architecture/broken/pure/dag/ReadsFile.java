package dev.pleach.verification.architecture.broken.pure.dag;

import java.io.File;

/** A core class that violates the rules by accessing the file system. */
public final class ReadsFile {
  public boolean exists(String name) {
    return new File(name).exists();
  }
}
