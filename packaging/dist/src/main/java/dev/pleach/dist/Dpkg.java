package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Queries the package database of the Debian or Ubuntu machine that builds. */
final class Dpkg {
  private Dpkg() {}

  static boolean isAvailable() {
    return Files.exists(Path.of("/var/lib/dpkg/status"));
  }

  /** Returns the installed packages that contain any of the files. */
  static Set<String> packagesOf(Collection<Path> files) throws IOException {
    List<String> command = new ArrayList<>(List.of("dpkg-query", "-S"));
    // A package may list a file under /lib that is actually under /usr/lib.
    files.forEach(file -> command.add("*" + file.toString().replaceFirst("^/usr", "")));
    return Programs.output(command)
        .lines()
        .filter(line -> line.matches("[^\\s,]+: /.*"))
        .map(line -> line.substring(0, line.indexOf(": /")))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static String status(String name) throws IOException {
    return Programs.output(List.of("dpkg-query", "-s", name));
  }

  /** Returns the source package as {@code NAME=VERSION}, the form for {@code apt-get source}. */
  static String source(String name) throws IOException {
    return Programs.output(
        List.of("dpkg-query", "-W", "-f", "${source:Package}=${source:Version}", name));
  }

  /**
   * Returns the copyright file of a package.
   *
   * @throws IOException if the file is not installed
   */
  static Path copyright(String name) throws IOException {
    Path file = Path.of("/usr/share/doc", name.replaceFirst(":.*", ""), "copyright");
    if (!Files.exists(file)) {
      throw new IOException(file + " is missing; reinstall " + name + " with its documentation");
    }
    return file;
  }
}
