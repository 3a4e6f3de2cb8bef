package dev.pleach.verification.compatibility;

import static java.util.stream.Collectors.toMap;

import dev.pleach.verification.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Links the compiled tests of an earlier build with today's internal packages of {@code replica},
 * for example with {@code internal.kernel.store} instead of {@code internal.store}. Many tests of
 * the public API have fixtures that use internal classes, and would otherwise not run.
 */
final class MovedPackages extends Remapper {
  private static final String INTERNAL = "dev/pleach/replica/internal/";
  private static final Pattern EARLIER_CLASS = Pattern.compile(INTERNAL + "(\\w+)/([^/]+)");

  /** Maps the last part of each package name to the path below the package "internal". */
  private final Map<String, String> packages;

  MovedPackages() throws IOException {
    super(Opcodes.ASM9);
    Path internal = Repository.module("pleach-replica").resolve("src/main/java/" + INTERNAL);
    try (Stream<Path> files = Files.walk(internal)) {
      packages =
          files
              .filter(Files::isDirectory)
              .collect(
                  toMap(
                      folder -> folder.getFileName().toString(),
                      folder -> relativeName(internal, folder)));
    }
  }

  /** Copies a folder of classes and resources, and renames the packages in the classes. */
  void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = relativeName(from, file);
        byte[] content = Files.readAllBytes(file);
        if (name.endsWith(".class")) {
          ClassWriter writer = new ClassWriter(0);
          new ClassReader(content).accept(new ClassRemapper(writer, this), 0);
          content = writer.toByteArray();
        }
        Path target = to.resolve(map(name));
        Files.createDirectories(target.getParent());
        Files.write(target, content);
      }
    }
  }

  @Override
  public String map(String name) {
    Matcher earlier = EARLIER_CLASS.matcher(name);
    return earlier.matches() && packages.containsKey(earlier.group(1))
        ? INTERNAL + packages.get(earlier.group(1)) + "/" + earlier.group(2)
        : name;
  }

  private static String relativeName(Path folder, Path file) {
    return folder.relativize(file).toString().replace(File.separatorChar, '/');
  }
}
