package dev.pleach.node.docs;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs the {@code pleach} commands of one section of the manual, in the printed order. A test
 * replaces only placeholders, paths and addresses. Closing the recipe fails if a command has not
 * run. Quotes, comments and continued lines are supported, but pipes and variables are not.
 */
final class ShellRecipe implements AutoCloseable {
  private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

  private final Deque<String> commands;
  private final Map<String, String> replacements = new HashMap<>();

  private ShellRecipe(Deque<String> commands) {
    this.commands = commands;
  }

  /** Reads the code blocks from a heading to the next heading. The page is relative to docs. */
  static ShellRecipe read(String page, String heading) throws IOException {
    Deque<String> commands =
        CodeBlocks.read(page, heading).stream()
            .flatMap(String::lines)
            .map(String::strip)
            .filter(line -> line.matches("(\\./)?pleach .*"))
            .collect(toCollection(ArrayDeque::new));
    assertThat(commands).as("the commands under '%s' in %s", heading, page).isNotEmpty();
    return new ShellRecipe(commands);
  }

  /** Replaces a whole argument in the remaining commands. */
  ShellRecipe replace(String printed, Object actual) {
    replacements.put(printed, actual.toString());
    return this;
  }

  /** Runs the next command, which needs no running node, and asserts that the command succeeds. */
  CommandRun runNext() {
    List<String> arguments = nextArguments();
    assertThat(arguments.get(0)).isNotIn("client", "start", "join");
    return run(arguments);
  }

  /** Sends the next command to a node, and asserts that the command succeeds. */
  CommandRun runNext(NodeProcess node) {
    List<String> arguments = nextArguments();
    assertThat(arguments.remove(0)).isEqualTo("client");
    removeHttpOption(arguments);
    return client(node, arguments.toArray(String[]::new));
  }

  /** Sends all remaining commands to a node. */
  void runRemaining(NodeProcess node) {
    while (!commands.isEmpty()) {
      runNext(node);
    }
  }

  /**
   * Runs the next command, which is {@code start} or {@code join}, with a free HTTP port. The data
   * directory is resolved against the folder. The caller closes the node.
   */
  NodeProcess startNext(Path folder, String... additionalOptions) {
    List<String> arguments = nextArguments();
    String command = arguments.remove(0);
    assertThat(command).isIn("start", "join");
    removeHttpOption(arguments);
    Path data = folder.resolve(removeOption(arguments, "--data"));
    Path log = Path.of(data + ".log");
    arguments.addAll(0, List.of(additionalOptions));
    if (command.equals("start")) {
      return NodeProcess.start(data, log, arguments);
    }
    String last = arguments.remove(arguments.size() - 1);
    return NodeProcess.join(data, log, last, arguments);
  }

  /** Runs a client command that prepares or checks a recipe, and asserts its success. */
  static CommandRun client(NodeProcess node, String... arguments) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(arguments));
    return run(all);
  }

  private static CommandRun run(List<String> arguments) {
    CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
    assertThat(run.exitCode()).as("%s: %s", arguments, run.messages()).isZero();
    return run;
  }

  private List<String> nextArguments() {
    assertThat(commands).as("the remaining commands").isNotEmpty();
    return new ArrayList<>(
        WORD.matcher(commands.remove())
            .results()
            .skip(1)
            .map(match -> match.group())
            .takeWhile(word -> !word.startsWith("#"))
            .map(word -> word.replaceFirst("^(['\"])(.*)\\1$", "$2"))
            .map(word -> replacements.getOrDefault(word, word))
            .toList());
  }

  private static void removeHttpOption(List<String> arguments) {
    if (arguments.contains("--http")) {
      removeOption(arguments, "--http");
    }
  }

  private static String removeOption(List<String> arguments, String name) {
    assertThat(arguments).contains(name);
    int index = arguments.indexOf(name);
    arguments.remove(index);
    return arguments.remove(index);
  }

  @Override
  public void close() {
    assertThat(commands).as("the printed commands that the test has not run").isEmpty();
  }
}
