package dev.pleach.benchmark.support;

import dev.pleach.benchmark.support.Parameter.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs a benchmark program with parsed arguments, or prints the program's help. Immutable. */
public final class Command {
  private static final int HELP_WIDTH = 100;
  private static final int DESCRIPTION_COLUMN = 22;

  private final String name;
  private final String summary;
  private final String details;
  private final List<Parameter> parameters;
  private final Body body;

  private Command(Builder builder, Body body) {
    this.name = builder.name;
    this.summary = builder.summary;
    this.details = builder.details;
    this.parameters = List.copyOf(builder.parameters);
    this.body = body;
  }

  /** The measurement of a program. */
  public interface Body {
    /** Prints the figures. Reads all arguments first, so that a wrong value fails at once. */
    void run(Arguments arguments) throws Exception;
  }

  /** Starts the definition of a program. The summary is the program's line in the list. */
  public static Builder named(String name, String summary) {
    return new Builder(name, summary);
  }

  public String name() {
    return name;
  }

  public String summary() {
    return summary;
  }

  /** Parses a command line; throws {@link BadInputException} for an unexpected argument. */
  public Arguments parse(List<String> arguments) {
    return new Arguments(name, parameters, arguments);
  }

  /** Runs the program, and returns the exit status: 1 for bad input or a failed check, else 0. */
  public int run(List<String> arguments) throws Exception {
    if (arguments.contains("--help") || arguments.contains("-h")) {
      System.out.print(help());
      return 0;
    }
    try {
      body.run(parse(arguments));
      return 0;
    } catch (BadInputException | CheckFailedException e) {
      System.err.println(e.getMessage());
      return 1;
    }
  }

  /** Runs the program, and ends the JVM with the exit status. */
  public void runAndExit(String... arguments) throws Exception {
    System.exit(run(List.of(arguments)));
  }

  private String help() {
    String usage = parameters.stream().map(Parameter::usage).collect(Collectors.joining(" "));
    StringBuilder help = new StringBuilder(summary).append("\n\n");
    help.append(wrap("usage: java -jar benchmarks.jar " + name, usage.split(" (?=\\[)", -1)));
    help.append('\n');
    for (Parameter parameter : parameters) {
      String value = parameter.defaultValue();
      String text = parameter.description() + (value.isEmpty() ? "" : " (default: " + value + ")");
      String label = "  " + parameter.syntax();
      String padding = " ".repeat(Math.max(0, DESCRIPTION_COLUMN - label.length()));
      help.append(wrap(label + padding, text.split(" ", -1)));
    }
    return help + (details.isEmpty() ? "" : "\n" + details.stripTrailing() + "\n");
  }

  private static String wrap(String start, String[] words) {
    StringBuilder text = new StringBuilder(start);
    for (String word : words) {
      if (text.length() - text.lastIndexOf("\n") + word.length() > HELP_WIDTH) {
        text.append('\n').append(" ".repeat(DESCRIPTION_COLUMN));
      }
      text.append(' ').append(word);
    }
    return text.append('\n').toString();
  }

  /** Collects the parameters of a program. An empty default means that there is no default. */
  public static final class Builder {
    private final String name;
    private final String summary;
    private final List<Parameter> parameters = new ArrayList<>();
    private String details = "";

    private Builder(String name, String summary) {
      this.name = name;
      this.summary = summary;
    }

    /** Adds the next positional parameter. */
    public Builder positional(String name, String defaultValue, String description) {
      return add(Kind.POSITIONAL, name, defaultValue, description);
    }

    /** Adds a last positional parameter with any number of values. Spaces separate the defaults. */
    public Builder repeated(String name, String defaultValues, String description) {
      return add(Kind.REPEATED, name, defaultValues, description);
    }

    /**
     * Adds the arguments for another process, which follow {@code --} or the last positional
     * argument.
     */
    public Builder forwarded(String name, String description) {
      return add(Kind.FORWARDED, name, "", description);
    }

    /** Adds an option with a value, in a syntax such as {@code --rounds N}. */
    public Builder option(String syntax, String defaultValue, String description) {
      return add(Kind.OPTION, syntax, defaultValue, description);
    }

    /** Adds a word without a value, which may appear at any position. */
    public Builder flag(String name, String description) {
      return add(Kind.FLAG, name, "", description);
    }

    /** Sets the text that follows the parameters in the help. */
    public Builder details(String text) {
      details = text;
      return this;
    }

    public Command build(Body body) {
      return new Command(this, body);
    }

    private Builder add(Kind kind, String syntax, String defaultValue, String description) {
      parameters.add(new Parameter(kind, syntax, defaultValue, description));
      return this;
    }
  }
}
