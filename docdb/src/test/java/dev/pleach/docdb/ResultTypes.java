package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.MessageQueue;
import dev.pleach.replica.StorageSync;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the types of Pleach that the public API returns, or passes to a listener. */
final class ResultTypes {
  /** The handles, builders, options and secrets, which are not results and have no JSON form. */
  private static final Set<String> EXCLUDED =
      Set.of(
          """
          Aggregation Attachments BackupOptions Builder Collection
          DatabaseOptions Find HostTerms Hosting InviteSecret Mapping Members MessageTopic
          PleachOptions RelayAddress ScopeMembership ScopeSecret SigningKey Subscriptions
          Transaction TypedAggregation TypedCollection TypedFind
          """
              .split("\\s+"));

  /** The classes that are public only for other modules of Pleach. */
  private static final Set<Class<?>> INTERNAL =
      Set.of(ApiBridge.class, EventQueue.class, MessageQueue.class);

  private final Set<Class<?>> visited = new TreeSet<>(Comparator.comparing(Class::getName));

  private ResultTypes() {}

  static Stream<Class<?>> find() throws Exception {
    ResultTypes types = new ResultTypes();
    Path folder = Path.of(Pleach.class.getResource("Pleach.class").toURI()).getParent();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String name = file.getFileName().toString().replace(".class", "");
        types.visitMethods(Class.forName("dev.pleach.docdb." + name));
      }
    }
    return types.visited.stream().filter(ResultTypes::isResult);
  }

  private static boolean isResult(Class<?> type) {
    return !EXCLUDED.contains(type.getSimpleName())
        && (!type.isInterface() || type == Value.class || type == Index.class)
        && Stream.of(AutoCloseable.class, Expression.class, Throwable.class)
            .noneMatch(base -> base.isAssignableFrom(type));
  }

  private void visitMethods(Class<?> type) {
    if (!Modifier.isPublic(type.getModifiers())
        || INTERNAL.contains(type.getNestHost())
        || type == PleachOptions.class) {
      return;
    }
    boolean isCallback = type.isInterface() && !type.isSealed();
    for (Method method : type.getMethods()) {
      visit(method.getGenericReturnType());
      Stream.of(method.getParameters())
          .filter(parameter -> isCallback || parameter.getType() == Consumer.class)
          .forEach(parameter -> visit(parameter.getParameterizedType()));
    }
  }

  private void visit(Type type) {
    if (type instanceof ParameterizedType generic) {
      visit(generic.getRawType());
      Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
    } else if (type instanceof WildcardType wildcard) {
      Stream.of(wildcard.getLowerBounds()).forEach(this::visit);
      Stream.of(wildcard.getUpperBounds()).forEach(this::visit);
    } else if (type instanceof Class<?> raw
        && raw.getName().startsWith("dev.pleach.")
        && visited.add(raw)) {
      if (raw.isSealed() && raw != Value.class) {
        Stream.of(raw.getPermittedSubclasses())
            .filter(one -> Modifier.isPublic(one.getModifiers()))
            .forEach(this::visit);
      }
      // The engine and the ports are a separate API, but a storage sync has a status.
      if (isResult(raw) || raw == StorageSync.class) {
        visitMethods(raw);
      }
    }
  }
}
