package dev.pleach.benchmark.support;

/**
 * Describes one parameter of a {@link Command}.
 *
 * @param syntax the parameter as the help shows it, such as {@code --rounds N}
 * @param defaultValue the value if the parameter is omitted, or an empty string for no value
 */
record Parameter(Kind kind, String syntax, String defaultValue, String description) {
  enum Kind {
    FLAG,
    OPTION,
    POSITIONAL,
    REPEATED,
    FORWARDED
  }

  String name() {
    return syntax.split(" ", 2)[0];
  }

  boolean isNamed() {
    return kind == Kind.FLAG || kind == Kind.OPTION;
  }

  String usage() {
    return switch (kind) {
      case FLAG, OPTION, POSITIONAL -> "[" + syntax + "]";
      case REPEATED -> "[" + syntax + "...]";
      case FORWARDED -> "[-- " + syntax + "...]";
    };
  }
}
