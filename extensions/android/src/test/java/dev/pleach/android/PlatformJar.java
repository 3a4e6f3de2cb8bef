package dev.pleach.android;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.codehaus.mojo.animal_sniffer.SignatureChecker;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Writes a substitute for android.jar, which only the Android SDK contains. The substitute has the
 * JDK's version of each class that Android has, so R8 reports the classes that Android lacks.
 */
final class PlatformJar {
  /** Android's build supplies these classes for desugaring, and the signatures omit the classes. */
  private static final Pattern COMPILER_CLASSES =
      Pattern.compile("java/lang/(Record|runtime/.*|invoke/(Lambda|StringConcat).*)");

  private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;]+);");

  private final Map<String, ClassReader> classes = new TreeMap<>();

  private PlatformJar() {}

  static void write(Path signature, Path target) throws IOException {
    PlatformJar platform = new PlatformJar();
    try (InputStream in = Files.newInputStream(signature);
        Stream<Path> files = Files.walk(Path.of(URI.create("jrt:/")))) {
      Set<String> onAndroid = SignatureChecker.loadClasses(in).keySet();
      for (Path file : files.filter(path -> path.getNameCount() > 2).toList()) {
        String name = file.subpath(2, file.getNameCount()).toString().replace(".class", "");
        if (onAndroid.contains(name) || COMPILER_CLASSES.matcher(name).matches()) {
          platform.addWithSupertypes(name);
        }
      }
    }
    try (var jar = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      for (ClassReader type : platform.classes.values()) {
        jar.putNextEntry(new ZipEntry(type.getClassName() + ".class"));
        jar.write(platform.declarationsOf(type));
      }
    }
  }

  private void addWithSupertypes(String name) throws IOException {
    if (name == null || classes.containsKey(name)) {
      return;
    }
    ClassReader type = new ClassReader(name);
    classes.put(name, type);
    addWithSupertypes(type.getSuperName());
    for (String implemented : type.getInterfaces()) {
      addWithSupertypes(implemented);
    }
  }

  /** Returns a class file without code, and without the members that name a missing class. */
  private byte[] declarationsOf(ClassReader type) {
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor filter =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public void visit(
              int version,
              int access,
              String name,
              String signature,
              String parent,
              String[] interfaces) {
            // R8 rejects the class files of newer JDKs, and the declarations need no newer feature.
            super.visit(Opcodes.V17, access, name, signature, parent, interfaces);
          }

          @Override
          public FieldVisitor visitField(
              int access, String name, String descriptor, String signature, Object value) {
            return isResolvable(descriptor)
                ? super.visitField(access, name, descriptor, null, value)
                : null;
          }

          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return isResolvable(descriptor)
                ? super.visitMethod(access, name, descriptor, null, null)
                : null;
          }
        };
    type.accept(filter, ClassReader.SKIP_CODE);
    return writer.toByteArray();
  }

  private boolean isResolvable(String descriptor) {
    return TYPE_IN_DESCRIPTOR
        .matcher(descriptor)
        .results()
        .allMatch(type -> classes.containsKey(type.group(1)));
  }
}
