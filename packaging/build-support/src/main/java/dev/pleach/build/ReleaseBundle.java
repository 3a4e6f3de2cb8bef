package dev.pleach.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Checks the zip file that a release uploads to Maven Central. The bundle must contain exactly the
 * artifacts that the BOM names, with the files that Maven Central requires. Signatures are not
 * checked, because CI has no signing key.
 */
public final class ReleaseBundle {
  private static final Pattern ARTIFACT_ID = Pattern.compile("<artifactId>(pleach[^<]*)<");
  private static final Set<String> WITHOUT_JAR = Set.of("pleach-parent", "pleach-bom");
  private static final List<String> POM_FILES = List.of(".pom");
  private static final List<String> JAR_FILES =
      List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar");
  private static final List<String> CHECKSUMS = List.of("", ".md5", ".sha1");

  private ReleaseBundle() {}

  /**
   * Checks a bundle, and exits with status 1 if the bundle has a problem. The arguments are the
   * path of the bundle, the path of {@code packaging/bom/pom.xml}, and the version.
   */
  public static void main(String[] arguments) throws IOException {
    Set<String> files;
    try (ZipFile bundle = new ZipFile(arguments[0])) {
      files =
          bundle.stream()
              .filter(entry -> !entry.isDirectory())
              .map(ZipEntry::getName)
              .collect(Collectors.toSet());
    }
    List<String> problems = problems(files, Files.readString(Path.of(arguments[1])), arguments[2]);
    if (!problems.isEmpty()) {
      problems.forEach(System.err::println);
      System.exit(1);
    }
    System.out.println("The release bundle is complete and has " + files.size() + " files.");
  }

  /**
   * Returns one message for each missing file and for each file of an unpublished artifact.
   *
   * @param files the paths in the bundle, in the layout of a Maven repository
   * @param bom the text of the BOM's {@code pom.xml}, which names every published artifact
   */
  public static List<String> problems(Set<String> files, String bom, String version) {
    Set<String> fileNames = files.stream().map(ReleaseBundle::fileName).collect(Collectors.toSet());
    Set<String> published = new TreeSet<>();
    ARTIFACT_ID.matcher(bom).results().forEach(artifact -> published.add(artifact.group(1)));

    List<String> problems = new ArrayList<>();
    for (String artifact : published) {
      for (String suffix : WITHOUT_JAR.contains(artifact) ? POM_FILES : JAR_FILES) {
        CHECKSUMS.stream()
            .map(checksum -> artifact + "-" + version + suffix + checksum)
            .filter(name -> !fileNames.contains(name))
            .forEach(name -> problems.add("The bundle lacks " + name));
      }
    }
    for (String file : new TreeSet<>(files)) {
      if (published.stream().noneMatch(name -> file.contains("/" + name + "/" + version + "/"))) {
        problems.add("The bundle must not contain " + file);
      }
    }
    return problems;
  }

  private static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
