package dev.pleach.verification.api;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extracts the public API of compiled classes as text. Each published type has one line per
 * accessible member, and one line per method that implementations must provide. A type is published
 * if the type and all its enclosing types are public or protected, and its module exports its
 * package. Without a module descriptor, every package that is not internal is published.
 */
final class PublishedApi {
  /** The prefix of the line for an abstract method, which implementations must provide. */
  static final String ABSTRACT_PREFIX = "left to write: ";

  /** The line that marks a type that users may implement or extend. */
  static final String EXTENSIBLE = "open";

  private PublishedApi() {}

  /** Loads the classes of the published packages below a folder of compiled classes. */
  static List<Class<?>> typesBelow(Path classes, ClassLoader loader) throws IOException {
    Predicate<String> published = publishedPackages(classes.resolve("module-info.class"));
    List<Class<?>> types = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String path = classes.relativize(file).toString().replace('\\', '/');
        String name = path.substring(0, path.length() - ".class".length()).replace('/', '.');
        if (!name.endsWith("-info") && published.test(name.substring(0, name.lastIndexOf('.')))) {
          types.add(load(name, loader));
        }
      }
    }
    return types;
  }

  /** Returns the API of the visible types among {@code types}, by type name. */
  static SortedMap<String, SortedSet<String>> of(Collection<Class<?>> types) {
    return of(types, member -> true);
  }

  private static SortedMap<String, SortedSet<String>> of(
      Collection<Class<?>> types, Predicate<Member> isIncluded) {
    SortedMap<String, SortedSet<String>> api = new TreeMap<>();
    types.stream()
        .filter(PublishedApi::visible)
        .forEach(type -> api.put(type.getName(), lines(type, isIncluded)));
    return api;
  }

  /**
   * Returns the API without the types and members that have the annotation {@code InternalApi}. The
   * abstract methods of an extensible type remain, because implementations must provide them.
   */
  static SortedMap<String, SortedSet<String>> withoutInternalApi(Collection<Class<?>> types) {
    var internal = new InternalElements();
    return of(
        types.stream().filter(type -> visible(type) && !internal.containsType(type)).toList(),
        member -> !internal.containsMember(member));
  }

  private static Predicate<String> publishedPackages(Path descriptor) throws IOException {
    if (!Files.isRegularFile(descriptor)) {
      return name -> !Arrays.asList(name.split("\\.")).contains("internal");
    }
    try (InputStream in = Files.newInputStream(descriptor)) {
      return ModuleDescriptor.read(in).exports().stream()
              .filter(exports -> !exports.isQualified())
              .map(ModuleDescriptor.Exports::source)
              .collect(Collectors.toSet())
          ::contains;
    }
  }

  private static Class<?> load(String name, ClassLoader loader) {
    try {
      return Class.forName(name, false, loader);
    } catch (ClassNotFoundException e) {
      throw new AssertionError(name, e);
    }
  }

  private static boolean visible(Class<?> type) {
    return !type.isSynthetic()
        && !type.isAnonymousClass()
        && !type.isLocalClass()
        && isAccessible(type.getModifiers())
        && (type.getDeclaringClass() == null || visible(type.getDeclaringClass()));
  }

  private static boolean isAccessible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static SortedSet<String> lines(Class<?> type, Predicate<Member> isIncluded) {
    SortedSet<String> lines = new TreeSet<>();
    lines.add((type.isInterface() ? "interface" : "class") + typeParameters(type));
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isAccessible(constructor.getModifiers())
          && !constructor.isSynthetic()
          && isIncluded.test(constructor)) {
        String keyword = Modifier.isAbstract(type.getModifiers()) ? "super" : "new";
        lines.add(
            protection(constructor.getModifiers())
                + keyword
                + parametersAndExceptions(constructor));
      }
    }
    // A member that has moved to a supertype is still available to callers.
    for (Class<?> declaring : hierarchy(type)) {
      addSupertypes(declaring, lines);
      for (Field field : declaring.getDeclaredFields()) {
        if (isAccessible(field.getModifiers()) && !field.isSynthetic() && isIncluded.test(field)) {
          lines.add(prefix(field.getModifiers()) + name(field.getGenericType(), field.getName()));
        }
      }
      for (Method method : declaring.getDeclaredMethods()) {
        if (isAccessible(method.getModifiers())
            && !method.isSynthetic()
            && isIncluded.test(method)
            && !isObjectMethod(method)
            && (declaring == type || !isStaticOfInterface(method))) {
          lines.add(signature(method));
        }
      }
    }
    if (isExtensible(type)) {
      lines.add(EXTENSIBLE);
      abstractMethods(type).forEach(method -> lines.add(ABSTRACT_PREFIX + signature(method)));
    }
    return lines;
  }

  /** Returns the type and its supertypes, except for JDK types. */
  private static Set<Class<?>> hierarchy(Class<?> type) {
    Set<Class<?>> hierarchy = new LinkedHashSet<>();
    addHierarchy(type, hierarchy);
    return hierarchy;
  }

  private static void addHierarchy(Class<?> type, Set<Class<?>> hierarchy) {
    if (type != null && !type.getName().startsWith("java.") && hierarchy.add(type)) {
      addHierarchy(type.getSuperclass(), hierarchy);
      Stream.of(type.getInterfaces()).forEach(supertype -> addHierarchy(supertype, hierarchy));
    }
  }

  private static void addSupertypes(Class<?> type, Set<String> lines) {
    Class<?> parent = type.getSuperclass();
    if (parent != null && parent != Object.class && visible(parent)) {
      lines.add("is " + type.getGenericSuperclass().getTypeName());
    }
    Class<?>[] interfaces = type.getInterfaces();
    for (int i = 0; i < interfaces.length; i++) {
      if (visible(interfaces[i])) {
        lines.add("is " + type.getGenericInterfaces()[i].getTypeName());
      }
    }
  }

  private static boolean isExtensible(Class<?> type) {
    if (type.isSealed() || Modifier.isFinal(type.getModifiers())) {
      return false;
    }
    return type.isInterface()
        || Stream.of(type.getDeclaredConstructors())
            .anyMatch(constructor -> isAccessible(constructor.getModifiers()));
  }

  private static List<Method> abstractMethods(Class<?> type) {
    Map<String, Method> nearest = new LinkedHashMap<>();
    for (Class<?> supertype = type; supertype != null; supertype = supertype.getSuperclass()) {
      for (Method method : supertype.getDeclaredMethods()) {
        nearest.putIfAbsent(key(method), method);
      }
    }
    for (Method method : type.getMethods()) {
      nearest.putIfAbsent(key(method), method);
    }
    return nearest.values().stream()
        .filter(method -> Modifier.isAbstract(method.getModifiers()) && !isObjectMethod(method))
        .toList();
  }

  private static String key(Method method) {
    return method.getName() + Arrays.toString(method.getParameterTypes());
  }

  private static boolean isObjectMethod(Method method) {
    return Stream.of(Object.class.getMethods())
        .anyMatch(objectMethod -> key(objectMethod).equals(key(method)));
  }

  private static boolean isStaticOfInterface(Method method) {
    return Modifier.isStatic(method.getModifiers()) && method.getDeclaringClass().isInterface();
  }

  private static String signature(Method method) {
    String variables =
        typeParameters(method).isEmpty() ? "" : typeParameters(method).substring(1) + " ";
    return prefix(method.getModifiers())
        + variables
        + name(method.getGenericReturnType(), method.getName())
        + parametersAndExceptions(method);
  }

  /** Formats the parameter types and the checked exceptions. */
  private static String parametersAndExceptions(Executable executable) {
    List<String> arguments = new ArrayList<>();
    Stream.of(executable.getGenericParameterTypes())
        .forEach(type -> arguments.add(type.getTypeName()));
    if (executable.isVarArgs()) {
      arguments.add(arguments.remove(arguments.size() - 1).replaceFirst("\\[]$", "..."));
    }
    String thrown =
        Stream.of(executable.getExceptionTypes())
            .filter(type -> !RuntimeException.class.isAssignableFrom(type))
            .filter(type -> !Error.class.isAssignableFrom(type))
            .map(Class::getName)
            .sorted()
            .collect(Collectors.joining(", "));
    return "(" + String.join(", ", arguments) + ")" + (thrown.isEmpty() ? "" : " throws " + thrown);
  }

  private static String typeParameters(GenericDeclaration declaration) {
    if (declaration.getTypeParameters().length == 0) {
      return "";
    }
    return Stream.of(declaration.getTypeParameters())
        .map(PublishedApi::typeParameter)
        .collect(Collectors.joining(", ", " <", ">"));
  }

  private static String typeParameter(TypeVariable<?> variable) {
    String bounds =
        Stream.of(variable.getBounds())
            .filter(bound -> bound != Object.class)
            .map(Type::getTypeName)
            .collect(Collectors.joining(" & "));
    return bounds.isEmpty() ? variable.getName() : variable.getName() + " extends " + bounds;
  }

  private static String name(Type type, String name) {
    return type.getTypeName() + " " + name;
  }

  private static String prefix(int modifiers) {
    return protection(modifiers) + (Modifier.isStatic(modifiers) ? "static " : "");
  }

  private static String protection(int modifiers) {
    return Modifier.isProtected(modifiers) ? "protected " : "";
  }
}
