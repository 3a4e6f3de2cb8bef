package dev.pleach.verification;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Locates the modules and source files of the repository that is being built. */
public final class Repository {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
  private static final Pattern ARTIFACT = Pattern.compile("(?s)</parent>.*?<artifactId>([^<]+)<");

  private Repository() {}

  /** Returns the root folder of the repository. */
  public static Path root() {
    String named = System.getProperty("pleach.root");
    return (named == null ? Path.of("../..") : Path.of(named)).toAbsolutePath().normalize();
  }

  /** Returns the folders of the modules that the parent pom lists in any profile, sorted. */
  public static List<Path> modules() {
    return MODULE
        .matcher(read(root().resolve("pom.xml")))
        .results()
        .map(module -> root().resolve(module.group(1)))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the artifact id of a module. */
  public static String artifactId(Path module) {
    return ARTIFACT
        .matcher(read(module.resolve("pom.xml")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  /** Returns the folder of the module with an artifact id. */
  public static Path module(String artifactId) {
    return modules().stream()
        .filter(module -> artifactId(module).equals(artifactId))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no module has the artifact id " + artifactId));
  }

  /** Returns the published modules that the default build compiles. */
  public static List<Path> publishedJavaModules() {
    return publishedModules().stream().filter(module -> !module.endsWith("kotlin")).toList();
  }

  /** Returns the folders of the modules whose jars are published. */
  public static List<Path> publishedModules() {
    return modules().stream()
        .filter(
            module -> {
              String pom = read(module.resolve("pom.xml"));
              return !pom.contains("<maven.deploy.skip>true<") && !pom.contains("<packaging>pom<");
            })
        .toList();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns all Java sources of all modules, including tests, sorted. */
  public static List<Path> javaSources() {
    List<Path> sources = new ArrayList<>();
    for (Path module : modules()) {
      for (String folder : List.of("main", "test")) {
        Path base = module.resolve("src/" + folder + "/java");
        if (Files.isDirectory(base)) {
          sources.addAll(javaBelow(base));
        }
      }
    }
    return sources;
  }

  private static List<Path> javaBelow(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
