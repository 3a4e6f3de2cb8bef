package dev.pleach.docdb.mongodb;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call of a builder that compiles with both Pleach and MongoDB's driver.
 *
 * @param builder the qualified name in Pleach, such as {@code Filter.eq}
 * @param arguments the labels of the arguments, separated by commas
 * @param pleach invokes the builder of Pleach
 * @param driver invokes the builder of the driver
 */
record BuilderCall(
    BuilderKind kind,
    String builder,
    String arguments,
    Supplier<Object> pleach,
    Supplier<Object> driver) {

  /** Returns the calls of all builders that have the same name in both libraries. */
  static List<BuilderCall> generateAll() {
    List<BuilderCall> calls = new ArrayList<>();
    for (BuilderKind kind : BuilderKind.values()) {
      List<List<BuilderArgument>> argumentLists = argumentLists(kind);
      OverloadResolver.staticMethods(kind.pleachClass)
          .map(Method::getName)
          .filter(name -> !name.equals("sample")) // The result is random.
          .distinct()
          .sorted()
          .flatMap(
              name -> argumentLists.stream().flatMap(list -> resolve(kind, name, list).stream()))
          .forEach(calls::add);
    }
    return calls;
  }

  private static List<List<BuilderArgument>> argumentLists(BuilderKind kind) {
    List<BuilderArgument> pool = BuilderArgument.pool();
    List<List<BuilderArgument>> lists = new ArrayList<>(BuilderArgument.combinations());
    lists.addAll(kind.fieldReferences());
    pool.forEach(value -> lists.add(List.of(value)));
    for (BuilderArgument path : kind.paths().stream().map(BuilderArgument::string).toList()) {
      if (!pool.contains(path)) {
        lists.add(List.of(path));
      }
      pool.forEach(value -> lists.add(List.of(path, value)));
    }
    return lists;
  }

  private static Optional<BuilderCall> resolve(
      BuilderKind kind, String name, List<BuilderArgument> arguments) {
    List<@Nullable Object> forPleach = new ArrayList<>();
    List<@Nullable Object> forDriver = new ArrayList<>();
    for (BuilderArgument argument : arguments) {
      forPleach.add(argument.pleach());
      forDriver.add(argument.driver());
    }
    String builder = kind.pleachClass.getSimpleName() + "." + name;
    String labels = arguments.stream().map(BuilderArgument::label).collect(joining(", "));
    return OverloadResolver.resolve(kind.pleachClass, name, forPleach)
        .flatMap(
            pleach ->
                OverloadResolver.resolve(kind.driverClass, name, forDriver)
                    .map(driver -> new BuilderCall(kind, builder, labels, pleach, driver)));
  }

  /** Returns true if the order of the resulting rows is defined. */
  boolean isOrdered() {
    return !builder.equals("Stage.group");
  }

  @Override
  public String toString() {
    return builder + "(" + arguments + ")";
  }
}
