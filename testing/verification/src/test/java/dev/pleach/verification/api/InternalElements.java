package dev.pleach.verification.api;

import dev.pleach.dag.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;

/**
 * Finds the elements with {@link InternalApi} in class files, because reflection cannot read that
 * annotation.
 */
final class InternalElements {
  private static final String ANNOTATION = Type.getDescriptor(InternalApi.class);

  private final Map<Class<?>, ClassNode> classFiles = new HashMap<>();

  /** Returns true if a type or an enclosing type has the annotation. */
  boolean containsType(Class<?> type) {
    return isMarked(classFile(type).invisibleAnnotations)
        || (type.getDeclaringClass() != null && containsType(type.getDeclaringClass()));
  }

  boolean containsMember(Member member) {
    ClassNode owner = classFile(member.getDeclaringClass());
    if (member instanceof Method method) {
      return hasMarkedMethod(owner, method.getName(), Type.getMethodDescriptor(method));
    }
    if (member instanceof Constructor<?> constructor) {
      return hasMarkedMethod(owner, "<init>", Type.getConstructorDescriptor(constructor));
    }
    return owner.fields.stream()
        .anyMatch(
            field -> field.name.equals(member.getName()) && isMarked(field.invisibleAnnotations));
  }

  private static boolean hasMarkedMethod(ClassNode owner, String name, String descriptor) {
    return owner.methods.stream()
        .filter(method -> method.name.equals(name) && method.desc.equals(descriptor))
        .anyMatch(method -> isMarked(method.invisibleAnnotations));
  }

  private static boolean isMarked(List<AnnotationNode> annotations) {
    return annotations != null
        && annotations.stream().anyMatch(annotation -> annotation.desc.equals(ANNOTATION));
  }

  private ClassNode classFile(Class<?> type) {
    return classFiles.computeIfAbsent(type, InternalElements::read);
  }

  private static ClassNode read(Class<?> type) {
    ClassNode node = new ClassNode();
    // ASM may not support the class files of the running JDK.
    if (type.getName().startsWith("dev.pleach.")) {
      try (InputStream in = type.getResourceAsStream("/" + Type.getInternalName(type) + ".class")) {
        new ClassReader(in).accept(node, ClassReader.SKIP_CODE);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return node;
  }
}
