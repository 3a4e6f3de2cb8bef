package dev.pleach.benchmark.support;

import dev.pleach.benchmark.support.Parameter.Kind;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses the command line of a {@link Command}. The accessors take the name of a parameter, and
 * throw {@link BadInputException} if the value is missing or invalid.
 */
public final class Arguments {
  private final String command;
  private final List<Parameter> parameters;
  private final Map<String, List<String>> given = new HashMap<>();

  Arguments(String command, List<Parameter> parameters, List<String> arguments) {
    this.command = command;
    this.parameters = parameters;
    Deque<String> words = new ArrayDeque<>(arguments);
    Deque<Parameter> positions = new ArrayDeque<>(parameters);
    positions.removeIf(one -> one.isNamed() || one.kind() == Kind.FORWARDED);
    boolean hasPositions = !positions.isEmpty();
    Optional<Parameter> forwarded =
        parameters.stream().filter(one -> one.kind() == Kind.FORWARDED).findFirst();
    while (!words.isEmpty()) {
      String word = words.pop();
      Optional<Parameter> named = find(word).filter(Parameter::isNamed);
      if (named.isPresent()) {
        boolean isFlag = named.get().kind() == Kind.FLAG;
        if (!isFlag && words.isEmpty()) {
          throw error(word + " needs a value");
        }
        add(named.get(), isFlag ? word : words.pop());
      } else if (forwarded.isPresent()
          && (word.equals("--") || (hasPositions && positions.isEmpty()))) {
        if (!word.equals("--")) {
          words.push(word);
        }
        words.forEach(one -> add(forwarded.get(), one));
        words.clear();
      } else if (word.startsWith("--") || positions.isEmpty()) {
        throw error("unknown argument \"" + word + "\"");
      } else {
        add(
            positions.getFirst().kind() == Kind.REPEATED ? positions.getFirst() : positions.pop(),
            word);
      }
    }
  }

  private Optional<Parameter> find(String name) {
    return parameters.stream().filter(one -> one.name().equals(name)).findFirst();
  }

  private void add(Parameter parameter, String value) {
    given.computeIfAbsent(parameter.name(), _ -> new ArrayList<>()).add(value);
  }

  /** Returns all given values, or else the defaults, or else an empty list. */
  public List<String> texts(String name) {
    Parameter parameter =
        find(name)
            .orElseThrow(() -> new IllegalArgumentException(command + " does not declare " + name));
    String value = parameter.defaultValue();
    List<String> defaults =
        parameter.kind() == Kind.REPEATED ? List.of(value.split(" ", -1)) : List.of(value);
    return List.copyOf(given.getOrDefault(name, value.isEmpty() ? List.of() : defaults));
  }

  /** Returns whether a flag is given, or whether another parameter has a value. */
  public boolean has(String name) {
    return !texts(name).isEmpty();
  }

  /** Returns the last value, if the parameter has a value. */
  public Optional<String> optional(String name) {
    return texts(name).stream().reduce((_, later) -> later);
  }

  /** Returns the last value. */
  public String text(String name) {
    return optional(name).orElseThrow(() -> error(name + " is missing"));
  }

  /** Returns the parts of a value that commas separate. */
  public List<String> commaSeparated(String name) {
    return List.of(text(name).strip().split("\\s*,\\s*"));
  }

  /** Returns a positive integer. */
  public int count(String name) {
    return count(name, 1);
  }

  /** Returns an integer of at least {@code min}. */
  public int count(String name, int min) {
    return parseCount(name, text(name), min);
  }

  /** Returns all values as integers of at least {@code min}. */
  public List<Integer> counts(String name, int min) {
    return texts(name).stream().map(text -> parseCount(name, text, min)).toList();
  }

  /** Converts a part of a value to an integer of at least {@code min}. */
  public int parseCount(String name, String text, int min) {
    if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) < min) {
      String expected = min == 1 ? "a positive integer" : "an integer of at least " + min;
      throw error(name + " must be " + expected + " with up to nine digits, got \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }

  /** Returns a decimal number that is not negative. */
  public double decimal(String name) {
    String text = text(name);
    if (!text.matches("[0-9]{1,6}(\\.[0-9]+)?")) {
      throw error(name + " must be a number such as 0, 0.5 or 20, got \"" + text + "\"");
    }
    return Double.parseDouble(text);
  }

  /** Returns the choices with the wanted ids, in the order of the ids. */
  public <T> List<T> choose(String name, List<String> wanted, T[] choices, Function<T, String> id) {
    List<String> ids = Arrays.stream(choices).map(id).toList();
    for (String one : wanted) {
      if (!ids.contains(one)) {
        throw error(
            name + " does not accept \"" + one + "\"; the choices are " + String.join(",", ids));
      }
    }
    return wanted.stream().map(one -> choices[ids.indexOf(one)]).toList();
  }

  /** Returns a file in an existing folder, if the parameter has a value. */
  public Optional<Path> outputFile(String name) {
    return optional(name).map(file -> OutputFiles.requireWritableFile(name, file));
  }

  /** Returns an exception that states the problem and refers to the program's help. */
  public BadInputException error(String problem) {
    return new BadInputException(problem + "; see " + command + " --help");
  }
}
