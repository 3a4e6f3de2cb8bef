package dev.pleach.dist;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs programs on the build machine. */
final class Programs {
  private Programs() {}

  /**
   * Returns the standard output of a command and ignores its exit code, because {@code ldd} and
   * {@code dpkg-query} fail if one of many files is unknown.
   */
  static String output(List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().remove("LD_LIBRARY_PATH");
    builder.environment().put("LC_ALL", "C");
    try (InputStream out = builder.start().getInputStream()) {
      return new String(out.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
