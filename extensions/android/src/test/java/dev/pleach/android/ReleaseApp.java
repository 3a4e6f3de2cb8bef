package dev.pleach.android;

import static dev.pleach.android.AndroidTools.ROOT;
import static dev.pleach.android.AndroidTools.TOOLS;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.simple.SimpleServiceProvider;

/**
 * The tour and the samples with all libraries, which R8 has shrunk, optimized and obfuscated for
 * API level 26. The rules are the defaults of the Android Gradle plugin, the rules in the jars, and
 * the rules that the Android guide tells an app to add.
 *
 * @param dex the jar with the DEX files and the resources
 * @param profile the baseline profile in the binary format of Android 10
 * @param classPath the inputs of R8, which a JVM can run
 */
record ReleaseApp(Path dex, Path profile, List<String> classPath) {
  static ReleaseApp build(Path folder) throws Exception {
    AndroidTools tools = new AndroidTools(folder);
    List<String> inputs = new ArrayList<>(AndroidTools.starterJars());
    inputs.add(AndroidTools.locationOf(SimpleServiceProvider.class));
    inputs.add(AndroidTools.jarOf("extensions/kotlin"));
    inputs.add(TOOLS.resolve("kotlin-coroutines.jar").toString());
    inputs.add(tools.compileKotlin("src/test/kotlin", inputs).toString());
    inputs.add(AndroidTools.KOTLIN_LIBRARY.toString());
    inputs.add(TOOLS.resolve("kotlin-annotations.jar").toString());
    inputs.add(
        new JarBuilder()
            .add(
                Path.of("target/test-classes"),
                "(dev/pleach/android/(tour/|SampleApp)|simplelogger).*")
            .add(Path.of("target/classes"), "META-INF/proguard/.*")
            .write(folder.resolve("tour.jar"))
            .toString());

    BaselineProfile profile = new BaselineProfile(folder);
    Path app =
        tools.compile(
            "R8",
            tools.level26(),
            List.of("--release", "--pg-conf", defaultRules(folder)),
            List.of(
                "--pg-conf", ROOT.resolve("extensions/android/src/test/resources/sample-app.pro")),
            List.of("--pg-map-output", folder.resolve("mapping.txt")),
            profile.expandFor(inputs),
            inputs);
    Path libraryRules = tools.traceDesugaringLibrary(app);
    Path library = tools.compileDesugaringLibrary(List.of("--release", "--pg-conf", libraryRules));
    // The Android guide excludes SQLite's libraries for desktops.
    Path dex =
        new JarBuilder()
            .add(app, "(?!org/sqlite/native/).*")
            .add(library, ".*\\.dex")
            .write(folder.resolve("release.jar"));
    return new ReleaseApp(dex, profile.compileFor(dex), inputs);
  }

  /** Writes the file that the Android Gradle plugin calls proguard-android-optimize.txt. */
  private static Path defaultRules(Path folder) throws IOException {
    try (FileSystem plugin = FileSystems.newFileSystem(TOOLS.resolve("gradle-plugin.jar"))) {
      String prefix = "com/android/build/gradle/proguard-";
      return Files.writeString(
          folder.resolve("default.pro"),
          Files.readString(plugin.getPath(prefix + "optimizations.txt"))
              + Files.readString(plugin.getPath(prefix + "common.txt")));
    }
  }

  /** Returns the options with which Android compiles an app that has a baseline profile. */
  String profileOptions() {
    return "--compiler-filter=speed-profile --profile-file=" + Art.quote(profile);
  }

  /** Returns the shell command that starts a JVM for the original classes. */
  String jvmCommand() {
    return AndroidTools.jvmCommand(classPath);
  }
}
