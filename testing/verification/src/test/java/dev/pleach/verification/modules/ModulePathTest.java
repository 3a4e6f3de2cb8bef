package dev.pleach.verification.modules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.File;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the modules resolve, load and expose their exports on a module path, as a user's
 * program would use them. All other tests run on the class path.
 */
class ModulePathTest {
  private static final Set<String> PLEACH_MODULES =
      Set.of(
          "dev.pleach.dag",
          "dev.pleach.crdt",
          "dev.pleach.port",
          "dev.pleach.mvds",
          "dev.pleach.transport",
          "dev.pleach.replica",
          "dev.pleach.re2j",
          "dev.pleach.docdb",
          "dev.pleach.simulator",
          "dev.pleach.test",
          "dev.pleach.testkit",
          "dev.pleach.adapter.file",
          "dev.pleach.adapter.inmem",
          "dev.pleach.adapter.libp2p");

  // Contains only the jars that these modules require, because one automatic module pulls in all
  // other observable automatic modules.
  private static final Pattern REQUIRED_JARS =
      Pattern.compile(
          "(guava|failureaccess|jackson-(core|annotations|databind|dataformat-cbor)|bcprov-jdk18on"
              + "|slf4j-api|jspecify|junit-(jupiter-api|platform-commons)|opentest4j|apiguardian-api"
              + "|netty-(buffer|codec-(base|compression|http|socks)|common|handler(-proxy)?|resolver"
              + "|transport|transport-native-unix-common)"
              + "|jqwik-api|assertj-core|byte-buddy)-[0-9].*\\.jar");

  private static final ModuleFinder MODULES = ModuleFinder.of(modulePath());

  @Test
  void everyModule_resolvesAndLoads() {
    ModuleLayer layer = layer(PLEACH_MODULES);

    assertThat(layer.modules().stream().map(Module::getName)).containsAll(PLEACH_MODULES);
  }

  @Test
  void exportedClass_loadsFromItsModule() throws ClassNotFoundException {
    ModuleLayer layer = layer(PLEACH_MODULES);

    Class<?> cid = layer.findLoader("dev.pleach.dag").loadClass("dev.pleach.dag.Cid");

    assertThat(cid.getModule().getName()).isEqualTo("dev.pleach.dag");
    assertThat(Modifier.isPublic(cid.getModifiers())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"dev.pleach.dag", "dev.pleach.crdt", "dev.pleach.port", "dev.pleach.replica"})
  void engineModules_requireNoTestLibrary(String name) {
    assertThat(layer(Set.of(name)).modules().stream().map(Module::getName))
        .noneMatch(module -> module.matches("org\\.junit.*|net\\.jqwik.*|org\\.assertj.*"));
  }

  /** Tests that every package with public types is exported, unless the package is internal. */
  @Test
  @Tag("long")
  void everyPackageWithPublicTypes_isExported() throws IOException {
    List<String> notExported = new ArrayList<>();
    for (ModuleReference reference : pleachModules()) {
      Set<String> exported =
          reference.descriptor().exports().stream()
              .map(ModuleDescriptor.Exports::source)
              .collect(Collectors.toSet());
      for (String name : publicPackages(reference)) {
        if (!exported.contains(name) && !name.contains(".internal")) {
          notExported.add(reference.descriptor().name() + " does not export " + name);
        }
      }
    }
    assertThat(notExported).isEmpty();
  }

  /**
   * Tests that both declarations of a provider match: META-INF/services for the class path, and the
   * module descriptor for the module path.
   */
  @Test
  @Tag("long")
  void providers_areDeclaredForClassPathAndModulePath() throws IOException {
    for (ModuleReference reference : pleachModules()) {
      Set<String> declared = new TreeSet<>();
      for (ModuleDescriptor.Provides provides : reference.descriptor().provides()) {
        provides.providers().forEach(type -> declared.add(provides.service() + " " + type));
      }
      assertThat(services(reference.descriptor().name()))
          .as(reference.descriptor().name())
          .isEqualTo(declared);
    }
  }

  private static List<ModuleReference> pleachModules() {
    return MODULES.findAll().stream()
        .filter(reference -> PLEACH_MODULES.contains(reference.descriptor().name()))
        .toList();
  }

  private static ModuleLayer layer(Set<String> roots) {
    Configuration configuration =
        ModuleLayer.boot().configuration().resolve(MODULES, ModuleFinder.of(), roots);
    return ModuleLayer.boot()
        .defineModulesWithOneLoader(configuration, ClassLoader.getPlatformClassLoader());
  }

  private static Path[] modulePath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(Files::exists)
        .filter(
            path ->
                isPleachModule(path)
                    || REQUIRED_JARS.matcher(path.getFileName().toString()).matches())
        .toArray(Path[]::new);
  }

  private static boolean isPleachModule(Path path) {
    // ModuleFinder throws for the jar of the S3 server, which is no valid module.
    boolean isOwn = Files.isDirectory(path) || path.getFileName().toString().startsWith("pleach");
    return isOwn
        && ModuleFinder.of(path).findAll().stream()
            .anyMatch(reference -> PLEACH_MODULES.contains(reference.descriptor().name()));
  }

  private static Set<String> publicPackages(ModuleReference reference) throws IOException {
    ClassLoader loader = layer(PLEACH_MODULES).findLoader(reference.descriptor().name());
    Set<String> packages = new TreeSet<>();
    try (var reader = reference.open();
        Stream<String> names = reader.list()) {
      for (String name : names.filter(file -> file.endsWith(".class")).toList()) {
        publicClass(loader, name).ifPresent(type -> packages.add(type.getPackageName()));
      }
    }
    return packages;
  }

  private static Optional<Class<?>> publicClass(ClassLoader loader, String file) {
    String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
    if (name.endsWith("-info")) {
      return Optional.empty();
    }
    try {
      Class<?> type = Class.forName(name, false, loader);
      return Modifier.isPublic(type.getModifiers()) ? Optional.of(type) : Optional.empty();
    } catch (ClassNotFoundException e) {
      throw new AssertionError(name, e);
    }
  }

  private static Set<String> services(String module) throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path folder : Repository.modules()) {
      Path info = folder.resolve("src/main/java/module-info.java");
      Path services = folder.resolve("src/main/resources/META-INF/services");
      if (Files.isRegularFile(info)
          && Files.readString(info).contains("module " + module + " {")
          && Files.isDirectory(services)) {
        try (Stream<Path> files = Files.list(services)) {
          for (Path file : files.toList()) {
            Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .forEach(line -> found.add(file.getFileName() + " " + line.trim()));
          }
        }
      }
    }
    return found;
  }
}
