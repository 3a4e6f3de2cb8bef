package dev.pleach.node.internal.cli.options;

import dev.pleach.inspector.internal.text.Sizes;
import java.util.Stack;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Parses the value of a size option into bytes. The value is one argument, or two arguments as in
 * {@code --max-storage 2 GB}.
 */
public final class SizeOptionParser implements IParameterConsumer {
  @Override
  public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
    String size = arguments.isEmpty() ? "" : arguments.pop();
    if (!arguments.isEmpty() && Sizes.isUnit(arguments.peek())) {
      size += " " + arguments.pop();
    }
    try {
      option.setValue(Sizes.parse(size));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          command.commandLine(), ((OptionSpec) option).longestName() + ": " + e.getMessage());
    }
  }
}
