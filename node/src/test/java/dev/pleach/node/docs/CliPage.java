package dev.pleach.node.docs;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates the command-line reference from the picocli model. */
public final class CliPage {
  private static final String QUOTED_TEXT = "(?<!\\w)'([^']+)'(?!\\w)";
  private static final String JSON_OBJECT = "\\{(?:[^{}]|\\{[^{}]*})*}";
  private static final String IDENTIFIER = "--\\w[\\w-]*|\\b_id\\b|PLEACH_\\w+";
  private static final String URL_OR_PATTERN = "\\S*<[^>]+>|\\w*(?:://|\\*)(?:\\S*[^\\s.,;)])?";

  /** Matches the parts of a description that the page formats as code. */
  private static final Pattern CODE =
      Pattern.compile(
          QUOTED_TEXT + "|(" + String.join("|", JSON_OBJECT, IDENTIFIER, URL_OR_PATTERN) + ")");

  private final Markdown page = new Markdown();
  private final Map<Argument, List<String>> commandsByOption = new LinkedHashMap<>();

  private record Argument(String name, String syntax, String description) {
    String listItem() {
      return Markdown.code(syntax) + ": " + description;
    }
  }

  private CliPage() {}

  /** Returns the Markdown for all visible subcommands of a command. */
  public static String render(CommandSpec root) {
    CliPage cli = new CliPage();
    List<CommandSpec> commands = descendants(root).toList();
    commands.forEach(cli::registerOptions);
    commands.forEach(cli::addCommand);
    cli.addSharedOptions();
    cli.addExitCodes(root);
    return cli.page.toString();
  }

  /** Lists groups last, and sorts by name because the order of reflection is unspecified. */
  private static Stream<CommandSpec> descendants(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden())
        .sorted(
            Comparator.comparing((CommandSpec command) -> !command.subcommands().isEmpty())
                .thenComparing(command -> command.name()))
        .flatMap(command -> Stream.concat(Stream.of(command), descendants(command)));
  }

  private void registerOptions(CommandSpec command) {
    for (Argument option : options(command)) {
      commandsByOption.computeIfAbsent(option, key -> new ArrayList<>()).add(name(command));
    }
  }

  private boolean isShared(Argument option) {
    return commandsByOption.getOrDefault(option, List.of()).size() > 1;
  }

  private void addCommand(CommandSpec command) {
    boolean isTopLevel = command.parent().parent() == null;
    if (isTopLevel || !command.subcommands().isEmpty()) {
      page.heading(isTopLevel ? 2 : 3, name(command));
    }
    page.paragraph(
        "**"
            + Markdown.code(synopsis(command))
            + "** "
            + prose(command.usageMessage().description()));
    List<String> items = new ArrayList<>();
    Stream.concat(
            parameters(command).filter(parameter -> !parameter.description().isEmpty()),
            options(command).stream().filter(option -> !isShared(option)))
        .forEach(argument -> items.add(argument.listItem()));
    List<String> shared =
        options(command).stream().filter(this::isShared).map(Argument::name).toList();
    if (!shared.isEmpty()) {
      items.add("[Shared options](#shared-options): " + codeList(shared) + ".");
    }
    page.list(items);
  }

  private void addSharedOptions() {
    Map<List<String>, List<Argument>> groups = new LinkedHashMap<>();
    commandsByOption.forEach(
        (option, commands) -> {
          if (isShared(option)) {
            groups.computeIfAbsent(commands, key -> new ArrayList<>()).add(option);
          }
        });
    page.heading(2, "Shared options");
    groups.forEach(
        (commands, options) -> {
          page.paragraph("The commands " + codeList(commands) + " accept:");
          page.list(options.stream().map(Argument::listItem).toList());
        });
  }

  private void addExitCodes(CommandSpec root) {
    page.heading(2, "Exit codes");
    page.tableHeader("Code", "Meaning");
    root.usageMessage().exitCodeList().forEach(page::row);
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring(command.root().name().length() + 1);
  }

  private static String synopsis(CommandSpec command) {
    return command.qualifiedName()
        + parameters(command).map(parameter -> " " + parameter.syntax()).collect(joining())
        + (options(command).isEmpty() ? "" : " [OPTIONS]")
        + (command.subcommands().isEmpty() ? "" : " [COMMAND]");
  }

  private static Stream<Argument> parameters(CommandSpec command) {
    return command.positionalParameters().stream()
        .filter(parameter -> !parameter.hidden())
        .map(CliPage::parameter);
  }

  private static Argument parameter(PositionalParamSpec parameter) {
    String label = label(parameter);
    String syntax = parameter.arity().min() == 0 ? "[" + label + "]" : label;
    return new Argument(label, syntax, description(parameter));
  }

  private static List<Argument> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.inherited())
        .filter(option -> !option.usageHelp() && !option.versionHelp())
        .map(CliPage::option)
        .sorted(Comparator.comparing(Argument::name))
        .toList();
  }

  private static Argument option(OptionSpec option) {
    String names =
        Stream.concat(
                Stream.of(option.names()).filter(name -> name.startsWith("--")),
                Stream.of(option.names()).filter(name -> !name.startsWith("--")))
            .collect(joining(", "));
    String value = option.arity().min() == 0 ? " [" + label(option) + "]" : " " + label(option);
    return new Argument(
        names,
        option.arity().max() == 0 ? names : names + value,
        (isRequired(option) ? "Required. " : "") + description(option));
  }

  /** Ignores the value of a default, because the value can depend on the environment. */
  private static boolean isRequired(OptionSpec option) {
    return option.required() && declaredDefault(option).isEmpty();
  }

  private static String label(ArgSpec argument) {
    String label = argument.paramLabel();
    if (argument.arity().min() > 1) {
      return (label + " ").repeat(argument.arity().min()).strip();
    }
    if (!argument.isMultiValue() || label.endsWith("...]")) {
      return label;
    }
    return label + (argument.splitRegex().equals(",") ? ",..." : "...");
  }

  /** Adds the declared default, unless the default is a variable or is already described. */
  private static String description(ArgSpec argument) {
    String text = prose(argument.description());
    String value = declaredDefault(argument);
    return value.isEmpty() || value.contains("${") || text.matches("(?i).*default.*")
        ? text
        : (text + " Default: " + Markdown.code(value) + ".").strip();
  }

  /** Returns the default with unexpanded variables, or an empty string if there is no default. */
  private static String declaredDefault(ArgSpec argument) {
    argument.command().interpolateVariables(false);
    String value = Objects.requireNonNullElse(argument.defaultValue(), "");
    argument.command().interpolateVariables(true);
    return value;
  }

  private static String prose(String[] lines) {
    String text = String.join(" ", lines).replaceAll("(%n|\\s)+", " ").replace("%%", "%");
    return CODE.matcher(text.strip()).replaceAll("`$1$2`");
  }

  private static String codeList(List<String> names) {
    return names.stream().map(Markdown::code).collect(joining(", "));
  }
}
