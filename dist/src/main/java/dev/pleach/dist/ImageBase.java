package dev.pleach.dist;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the image needs below the node, taken from the Debian or Ubuntu that builds it and so from
 * no registry: a shell for the launcher, the libraries that it and the runtime link to, a locale.
 */
final class ImageBase {
  private static final Pattern LINKED = Pattern.compile("(?m)^\\s*(?:\\S+ => )?(/\\S+) \\(0x");
  private static final Path SHELL = Path.of("/bin/sh");
  private static final Path LOCALES = Path.of("/usr/lib/locale");

  /** Before 2.34 glibc loads these itself, to look up names. */
  private static final List<String> RESOLVERS =
      List.of("libnss_files.so.2", "libnss_dns.so.2", "libresolv.so.2");

  private ImageBase() {}

  static boolean canBeTaken() {
    return Files.exists(Path.of("/var/lib/dpkg/status"));
  }

  /** Returns the files, by their paths in the image. */
  static SortedMap<String, Path> files(Sources sources, Installation installation)
      throws IOException {
    Set<Path> taken = new TreeSet<>(linkedBy(programs(sources, installation)));
    taken.removeIf(library -> library.startsWith(installation.folder()));
    for (Path library : List.copyOf(taken)) {
      if (library.endsWith("libc.so.6")) {
        RESOLVERS.stream().map(library::resolveSibling).filter(Files::exists).forEach(taken::add);
      }
    }
    taken.add(SHELL);
    try (Stream<Path> locales = Files.walk(LOCALES)) {
      locales
          .filter(file -> file.toString().matches(".*/C\\.(utf8|UTF-8)/.*"))
          .filter(Files::isRegularFile)
          .forEach(taken::add);
    }
    SortedMap<String, Path> files = new TreeMap<>();
    for (Path file : taken) {
      files.put(file.toString(), file.toRealPath());
    }
    // Their licences, and their versions where scanners look for them in an image without dpkg.
    Path states = Files.createDirectories(sources.work().resolve("status.d"));
    for (String name : packagesOf(files.values())) {
      String bare = name.replaceFirst(":.*", "");
      Path state = Files.writeString(states.resolve(bare), run(List.of("dpkg-query", "-s", name)));
      files.put("/var/lib/dpkg/status.d/" + bare, state);
      putIfThere(files, "/usr/share/doc/" + bare + "/copyright");
    }
    for (String licence : List.of("GPL-2", "GPL-3", "LGPL-2", "LGPL-2.1", "LGPL-3")) {
      putIfThere(files, "/usr/share/common-licenses/" + licence);
    }
    putIfThere(files, "/etc/os-release");
    putIfThere(files, "/etc/debian_version");
    return files;
  }

  private static void putIfThere(Map<String, Path> files, String name) throws IOException {
    if (Files.exists(Path.of(name))) {
      files.put(name, Path.of(name).toRealPath());
    }
  }

  private static List<Path> programs(Sources sources, Installation installation)
      throws IOException {
    List<Path> programs = new ArrayList<>(List.of(SHELL));
    installation.files().values().stream()
        .filter(file -> file.toString().endsWith(".so"))
        .forEach(programs::add);
    Path webRtc = sources.work().resolve("libwebrtc.so");
    Platform platform = installation.platform();
    Jars.extract(sources.webRtc(platform), "libwebrtc-java-" + platform.label() + ".so", webRtc);
    if (run(List.of("ldd", webRtc.toString())).contains("not found")) {
      System.out.println(
          "the image has no WebRTC: this machine lacks libraries that docs/WEBRTC.md names");
    } else {
      programs.add(webRtc);
    }
    return programs;
  }

  private static List<Path> linkedBy(List<Path> programs) throws IOException {
    List<String> command = new ArrayList<>(List.of("ldd"));
    programs.forEach(program -> command.add(program.toString()));
    return LINKED.matcher(run(command)).results().map(found -> Path.of(found.group(1))).toList();
  }

  private static Set<String> packagesOf(Collection<Path> files) throws IOException {
    List<String> command = new ArrayList<>(List.of("dpkg-query", "-S"));
    // The package may know a file below /lib that is below /usr/lib.
    files.forEach(file -> command.add("*" + file.toString().replaceFirst("^/usr", "")));
    return run(command)
        .lines()
        .filter(line -> line.matches("[^\\s,]+: /.*"))
        .map(line -> line.substring(0, line.indexOf(": /")))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns what it prints, however it ends: both tools fail if one of many files is unknown. */
  private static String run(List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().remove("LD_LIBRARY_PATH");
    builder.environment().put("LC_ALL", "C");
    try (InputStream out = builder.start().getInputStream()) {
      return new String(out.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
