package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects the base files of the container image: a shell for the launcher, the libraries that the
 * shell and the runtime link to, and a locale. The files come from the Debian or Ubuntu build
 * machine, so no registry is needed.
 */
final class ImageBase {
  private static final Pattern LINKED = Pattern.compile("(?m)^\\s*(?:\\S+ => )?(/\\S+) \\(0x");
  private static final Path SHELL = Path.of("/bin/sh");
  private static final Path LOCALES = Path.of("/usr/lib/locale");

  /** The libraries that glibc before 2.34 loads at run time to resolve names. */
  private static final List<String> RESOLVERS =
      List.of("libnss_files.so.2", "libnss_dns.so.2", "libresolv.so.2");

  private static final String SOURCES = "/usr/share/doc/SOURCES.txt";
  private static final String SOURCES_HEADING =
      """
      The shell, the system libraries and the locale of this image are unchanged files from the
      distribution that /etc/os-release names. Each line below names one of their source packages,
      in the form that "apt-get source" takes. The licences are in /usr/share/doc/*/copyright.

      """;

  private ImageBase() {}

  static boolean isAvailable() {
    return Dpkg.isAvailable();
  }

  /** Returns the files, by their paths in the image. */
  static SortedMap<String, Path> files(SourceTree sources, Installation installation)
      throws IOException {
    Path libc =
        linkedBy(List.of(SHELL), "").stream()
            .filter(library -> library.endsWith("libc.so.6"))
            .findFirst()
            .orElseThrow(() -> new IOException(SHELL + " does not use glibc"));
    // The image has no cache of the linker, so it would not find a library outside the folder of
    // libc, such as the libstdc++ of a separately installed compiler.
    String systemFolder = libc.resolveSibling("").toString();
    Set<Path> required = new TreeSet<>(linkedBy(programs(sources, installation), systemFolder));
    required.removeIf(library -> library.startsWith(installation.folder()));
    RESOLVERS.stream().map(libc::resolveSibling).filter(Files::exists).forEach(required::add);
    required.add(SHELL);
    try (Stream<Path> locales = Files.walk(LOCALES)) {
      locales
          .filter(file -> file.toString().matches(".*/C\\.(utf8|UTF-8)/.*"))
          .filter(Files::isRegularFile)
          .forEach(required::add);
    }
    SortedMap<String, Path> files = new TreeMap<>();
    for (Path file : required) {
      files.put(file.toString(), packagedFile(file));
    }
    addPackageRecords(sources, files);
    putIfExists(files, "/etc/os-release");
    putIfExists(files, "/etc/debian_version");
    return files;
  }

  /**
   * Returns the real path of a file, or of the distribution's version of a library. {@code
   * ldconfig} points the link of a library at the newest version in its folder, and that version
   * has no licence record if a separately installed compiler has added the version.
   */
  private static Path packagedFile(Path file) throws IOException {
    Path target = file.toRealPath();
    if (!Files.isSymbolicLink(file) || isPackaged(target)) {
      return target;
    }
    try (DirectoryStream<Path> versions =
        Files.newDirectoryStream(file.resolveSibling(""), file.getFileName() + ".*")) {
      for (Path version : versions) {
        if (isPackaged(version.toRealPath())) {
          return version.toRealPath();
        }
      }
    }
    return target;
  }

  private static boolean isPackaged(Path file) throws IOException {
    return !Dpkg.packagesOf(List.of(file)).isEmpty();
  }

  /**
   * Adds the licence and the source version of each package that the files come from. The status
   * files are in the place where scanners look for them in an image without dpkg.
   */
  private static void addPackageRecords(SourceTree sources, Map<String, Path> files)
      throws IOException {
    Path states = Files.createDirectories(sources.work().resolve("status.d"));
    Set<String> sourcePackages = new TreeSet<>();
    for (String name : Dpkg.packagesOf(files.values())) {
      String bare = name.replaceFirst(":.*", "");
      Path state = Files.writeString(states.resolve(bare), Dpkg.status(name));
      files.put("/var/lib/dpkg/status.d/" + bare, state);
      files.put(Dpkg.copyright(name).toString(), Dpkg.copyright(name).toRealPath());
      sourcePackages.add(Dpkg.source(name));
    }
    String list = SOURCES_HEADING + String.join("\n", sourcePackages) + "\n";
    files.put(SOURCES, Files.writeString(sources.work().resolve("SOURCES.txt"), list));
    // The copyright files refer to these texts.
    try (Stream<Path> texts = Files.list(Path.of("/usr/share/common-licenses"))) {
      for (Path text : texts.toList()) {
        files.put(text.toString(), text.toRealPath());
      }
    }
  }

  private static void putIfExists(Map<String, Path> files, String name) throws IOException {
    if (Files.exists(Path.of(name))) {
      files.put(name, Path.of(name).toRealPath());
    }
  }

  private static List<Path> programs(SourceTree sources, Installation installation)
      throws IOException {
    List<Path> programs = new ArrayList<>(List.of(SHELL));
    installation.files().values().stream()
        .filter(file -> file.toString().endsWith(".so"))
        .forEach(programs::add);
    // The image has no WebRTC library, but it has the system libraries that an added one needs.
    Path webRtc = sources.work().resolve("libwebrtc.so");
    String entry = "libwebrtc-java-" + installation.platform().label() + ".so";
    Jars.extract(Jars.nativeWebRtc(sources), entry, webRtc);
    if (Programs.output(List.of("ldd", webRtc.toString())).contains("not found")) {
      System.out.println(
          "WebRTC cannot be added to the image: this machine lacks the system libraries"
              + " listed in docs/how-to/operate/webrtc.md");
    } else {
      programs.add(webRtc);
    }
    return programs;
  }

  private static List<Path> linkedBy(List<Path> programs, String preferredFolder)
      throws IOException {
    List<String> command =
        new ArrayList<>(List.of("env", "LD_LIBRARY_PATH=" + preferredFolder, "ldd"));
    programs.forEach(program -> command.add(program.toString()));
    return LINKED
        .matcher(Programs.output(command))
        .results()
        .map(found -> Path.of(found.group(1)))
        .toList();
  }
}
