package dev.pleach.docdb.mongodb;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the static method that the compiler selects for a list of arguments. The static type of
 * an argument is its class, and type arguments are ignored.
 */
final class OverloadResolver {
  /** The phases of the Java Language Specification, section 15.12.2. */
  private enum Phase {
    SUBTYPES,
    BOXING,
    VARIABLE_ARITY
  }

  private OverloadResolver() {}

  static Stream<Method> staticMethods(Class<?> owner) {
    return Stream.of(owner.getMethods()).filter(method -> Modifier.isStatic(method.getModifiers()));
  }

  /** Returns the invocation of the method, or empty if the call does not compile. */
  static Optional<Supplier<Object>> resolve(
      Class<?> owner, String name, List<@Nullable Object> arguments) {
    for (Phase phase : Phase.values()) {
      List<Method> applicable =
          staticMethods(owner)
              .filter(method -> method.getName().equals(name))
              .filter(method -> isApplicable(method, arguments, phase))
              .toList();
      if (!applicable.isEmpty()) {
        return applicable.stream()
            .filter(method -> applicable.stream().allMatch(other -> isAsSpecific(method, other)))
            .findFirst()
            .map(method -> () -> invoke(method, arguments, phase));
      }
    }
    return Optional.empty();
  }

  private static boolean isApplicable(
      Method method, List<@Nullable Object> arguments, Phase phase) {
    boolean hasArity =
        phase == Phase.VARIABLE_ARITY
            ? method.isVarArgs() && arguments.size() >= method.getParameterCount() - 1
            : arguments.size() == method.getParameterCount();
    return hasArity
        && IntStream.range(0, arguments.size())
            .allMatch(i -> accepts(parameterType(method, i, phase), arguments.get(i), phase));
  }

  private static Class<?> parameterType(Method method, int index, Phase phase) {
    int last = method.getParameterCount() - 1;
    return phase == Phase.VARIABLE_ARITY && index >= last
        ? method.getParameterTypes()[last].getComponentType()
        : method.getParameterTypes()[index];
  }

  private static boolean accepts(Class<?> type, @Nullable Object argument, Phase phase) {
    if (!type.isPrimitive()) {
      return argument == null || type.isInstance(argument);
    }
    Class<?> wrapper = MethodType.methodType(type).wrap().returnType();
    return phase != Phase.SUBTYPES
        && (wrapper.isInstance(argument) || (type == long.class && argument instanceof Integer));
  }

  private static boolean isAsSpecific(Method method, Method other) {
    return method.getParameterCount() == other.getParameterCount()
        && IntStream.range(0, method.getParameterCount())
            .allMatch(
                i -> other.getParameterTypes()[i].isAssignableFrom(method.getParameterTypes()[i]));
  }

  private static Object invoke(Method method, List<@Nullable Object> arguments, Phase phase) {
    try {
      return method.invoke(
          null,
          phase == Phase.VARIABLE_ARITY ? packVarargs(method, arguments) : arguments.toArray());
    } catch (ReflectiveOperationException e) {
      if (e instanceof InvocationTargetException
          && e.getCause() instanceof RuntimeException refusal) {
        throw refusal;
      }
      throw new LinkageError("cannot call " + method, e);
    }
  }

  private static Object[] packVarargs(Method method, List<@Nullable Object> arguments) {
    int fixed = method.getParameterCount() - 1;
    Object rest =
        Array.newInstance(
            parameterType(method, fixed, Phase.VARIABLE_ARITY), arguments.size() - fixed);
    for (int i = fixed; i < arguments.size(); i++) {
      Array.set(rest, i - fixed, arguments.get(i));
    }
    Object[] packed = Arrays.copyOf(arguments.toArray(), fixed + 1);
    packed[fixed] = rest;
    return packed;
  }
}
