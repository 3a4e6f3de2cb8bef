package dev.pleach.android;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.starter.DeviceStarter;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prepares the inputs of D8 and R8, and runs Java programs in child processes. */
final class AndroidTools {
  static final Path ROOT = Path.of(System.getProperty("pleach.root"));
  static final Path TOOLS = Path.of("target/tools").toAbsolutePath();
  static final Path KOTLIN_LIBRARY = TOOLS.resolve("kotlin-stdlib.jar");
  static final Path CURRENT_JDK = Path.of(System.getProperty("java.home"));

  private final Path folder;

  AndroidTools(Path folder) throws IOException {
    this.folder = folder;
    try (FileSystem jar = FileSystems.newFileSystem(TOOLS.resolve("desugar.jar"))) {
      Files.copy(jar.getPath("META-INF/desugar/d8/desugar.json"), folder.resolve("desugar.json"));
    }
    PlatformJar.write(TOOLS.resolve("compile-sdk.signature"), folder.resolve("platform.jar"));
  }

  /** Returns the jar of the artifact {@code pleach}, and the jars of its dependencies. */
  static List<String> starterJars() throws IOException {
    String classPath = Files.readString(ROOT.resolve("packaging/starter/target/runtime-classpath"));
    List<String> jars = new ArrayList<>(List.of(classPath.strip().split(File.pathSeparator)));
    jars.add(locationOf(DeviceStarter.class));
    return jars;
  }

  /** Returns the jar or folder from which a class was loaded. */
  static String locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()))
        .toString();
  }

  /** Returns the main jar of a packaged module, which need not be a dependency of this module. */
  static String jarOf(String module) throws IOException {
    String version = DeviceStarter.class.getPackage().getImplementationVersion();
    try (var jars =
        Files.newDirectoryStream(ROOT.resolve(module).resolve("target"), "*-" + version + ".jar")) {
      return jars.iterator().next().toString();
    }
  }

  /** Returns the shell command that starts a JVM, and accepts further options. */
  static String jvmCommand(List<?> classPath) {
    return Art.quote(CURRENT_JDK.resolve("bin/java"))
        + " --enable-native-access=ALL-UNNAMED -Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8 -cp "
        + Art.quote(join(classPath));
  }

  /** Returns the options for API level 26 with core library desugaring. */
  List<Object> level26() {
    return List.of("--min-api", 26, "--desugared-lib", folder.resolve("desugar.json"));
  }

  /** Runs D8, L8 or R8, and returns the jar that the tool has written. */
  Path compile(String tool, List<?>... arguments) throws Exception {
    Path output = Files.createTempDirectory(folder, tool).resolve("output.jar");
    List<Object> all =
        new ArrayList<>(List.of("--lib", folder.resolve("platform.jar"), "--output", output));
    Stream.of(arguments).forEach(all::addAll);
    runJava(CURRENT_JDK, List.of(TOOLS.resolve("r8.jar")), "com.android.tools.r8." + tool, all);
    return output;
  }

  /** Compiles the library that code with core library desugaring calls. */
  Path compileDesugaringLibrary(List<?> options) throws Exception {
    return compile(
        "L8",
        level26(),
        options,
        List.of(TOOLS.resolve("desugar-library.jar"), TOOLS.resolve("desugar.jar")));
  }

  /** Writes the rules that keep the parts of the desugaring library which an app calls. */
  Path traceDesugaringLibrary(Path app) throws Exception {
    Path rules = folder.resolve("desugared.pro");
    List<Object> arguments = new ArrayList<>(List.of("--keep-rules", "--output", rules));
    arguments.addAll(List.of("--lib", folder.resolve("platform.jar"), "--source", app));
    arguments.addAll(List.of("--target", compileDesugaringLibrary(List.of("--classfile"))));
    // R8 has already checked the missing classes against the rules of the libraries.
    arguments.addAll(List.of("--map-diagnostics:MissingDefinitionsDiagnostic", "error", "info"));
    runJava(
        CURRENT_JDK,
        List.of(TOOLS.resolve("r8.jar")),
        "com.android.tools.r8.tracereferences.TraceReferences",
        arguments);
    return rules;
  }

  /**
   * Compiles a Kotlin file or folder with the options that the guide prescribes, and returns a jar.
   */
  Path compileKotlin(String source, List<String> libraries) throws Exception {
    Path output = folder.resolve("kotlin-app.jar");
    List<Path> compiler = new ArrayList<>();
    try (var jars = Files.newDirectoryStream(TOOLS, "kotlin-*.jar")) {
      jars.forEach(compiler::add);
    }
    List<Object> arguments =
        new ArrayList<>(List.of("-no-stdlib", "-java-parameters", "-jvm-target", 17));
    arguments.addAll(
        List.of(
            "-cp", KOTLIN_LIBRARY + File.pathSeparator + join(libraries), "-d", output, source));
    runJava(CURRENT_JDK, compiler, "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", arguments);
    return output;
  }

  private static String join(List<?> classPath) {
    return String.join(File.pathSeparator, classPath.stream().map(Object::toString).toList());
  }

  /** Runs a program, asserts that the program succeeds, and returns its output. */
  String runJava(Path jdk, List<?> classPath, String mainClass, List<?> arguments)
      throws Exception {
    String java = jdk.resolve("bin/java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseParallelGC",
                "-cp",
                join(classPath),
                mainClass));
    arguments.forEach(argument -> command.add(argument.toString()));
    Path log = Files.createTempFile(folder, "output", ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      int status = process.waitFor();
      String output = Files.readString(log);
      assertThat(status).as("exit status of %s, with the output:%n%s", mainClass, output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
