package dev.pleach.dist;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the distribution files in {@code packaging/dist/target}, and prints one line for each kind
 * of file that it skipped.
 */
public final class Packer {
  private final SourceTree sources;
  private final String maintainer;
  private final StringBuilder checksums = new StringBuilder();

  private Packer(SourceTree sources, String maintainer) {
    this.sources = sources;
    this.maintainer = maintainer;
  }

  /**
   * Runs the packer. The arguments are the root of the source tree, the version, and the maintainer
   * of the Debian package. The system property {@code pleach.jdks} is a comma-separated list of
   * JDKs for other platforms.
   */
  public static void main(String[] arguments) throws Exception {
    SourceTree sources = new SourceTree(Path.of(arguments[0]).toRealPath(), arguments[1]);
    Map<Platform, Jdk> jdks = new EnumMap<>(Platform.class);
    try {
      Jdk own = Jdk.at(Jdk.CURRENT_HOME);
      jdks.put(own.platform(), own);
    } catch (IllegalArgumentException e) {
      System.out.println(
          "no distribution is built from the JDK that runs the build: " + e.getMessage());
    }
    for (String folder : System.getProperty("pleach.jdks", "").split(",", -1)) {
      if (!folder.isBlank()) {
        try {
          Jdk named = Jdk.at(sources.root().resolve(folder.strip()));
          jdks.put(named.platform(), named);
        } catch (IllegalArgumentException e) {
          System.err.println("pleach.jdks: " + e.getMessage());
          System.exit(2);
        }
      }
    }
    new Packer(sources, arguments[2]).pack(jdks);
  }

  private void pack(Map<Platform, Jdk> jdks) throws Exception {
    deletePreviousOutput();
    Files.createDirectories(sources.work());
    boolean hasImage = false;
    for (Jdk jdk : jdks.values()) {
      Installation installation = Installation.create(sources, jdk);
      recordArtifact(Archive.write(sources, installation));
      if (jdk.platform().isLinux()) {
        recordArtifact(DebianPackage.write(sources, installation, maintainer));
        if (Platform.current().equals(Optional.of(jdk.platform())) && ImageBase.isAvailable()) {
          recordArtifact(ContainerImage.write(sources, installation));
          hasImage = true;
        }
      }
    }
    Files.writeString(sources.target().resolve("SHA256SUMS"), checksums);
    List<String> missing =
        Stream.of(Platform.values())
            .filter(platform -> !jdks.containsKey(platform))
            .map(Platform::label)
            .toList();
    if (!missing.isEmpty()) {
      System.out.printf(
          "no archive for %s: unpack a JDK %s for each, and add -Dpleach.jdks=FOLDER,FOLDER%n",
          String.join(", ", missing), Runtime.version().feature());
    }
    if (!hasImage) {
      System.out.println(
          "no container image: build on Debian or Ubuntu, whose libraries the image uses");
    }
  }

  private void recordArtifact(Path file) throws IOException, NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    checksums.append(HexFormat.of().formatHex(digest.digest()) + "  " + file.getFileName() + "\n");
    System.out.printf(
        Locale.ROOT, "%s, %.1f MB%n", sources.root().relativize(file), Files.size(file) / 1e6);
  }

  /**
   * Deletes the output of earlier builds. An old archive for a platform that is now skipped would
   * be mistaken for a new one.
   */
  private void deletePreviousOutput() throws IOException {
    try (DirectoryStream<Path> earlier =
        Files.newDirectoryStream(sources.target(), "{work,SHA256SUMS,pleach[-_]*}")) {
      for (Path each : earlier) {
        try (Stream<Path> files = Files.walk(each)) {
          for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(file);
          }
        }
      }
    }
  }
}
