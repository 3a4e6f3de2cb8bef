package dev.pleach.node.internal.cli.options;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Formats help that omits the former names of options. The first long name of an option is the
 * standard name. Further long names are former names, which the parser still accepts.
 */
public final class StandardNamesHelp extends Help {
  /** Creates the help of a command. */
  public StandardNamesHelp(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  /** Returns true if the help shows this name of an option. */
  public static boolean isStandardName(OptionSpec option, String name) {
    return List.of(withoutFormerNames(option).names()).contains(name);
  }

  static OptionSpec withoutFormerNames(OptionSpec option) {
    List<String> formerNames =
        Arrays.stream(option.names()).filter(name -> name.startsWith("--")).skip(1).toList();
    if (formerNames.isEmpty()) {
      return option;
    }
    String[] names =
        Arrays.stream(option.names())
            .filter(name -> !formerNames.contains(name))
            .toArray(String[]::new);
    return option.toBuilder().names(names).build();
  }

  private static List<OptionSpec> withoutFormerNames(List<OptionSpec> options) {
    return options.stream().map(StandardNamesHelp::withoutFormerNames).toList();
  }

  @Override
  public String optionListExcludingGroups(
      List<OptionSpec> options,
      Layout layout,
      Comparator<OptionSpec> order,
      IParamLabelRenderer labels) {
    return super.optionListExcludingGroups(withoutFormerNames(options), layout, order, labels);
  }

  @Override
  protected Ansi.Text createDetailedSynopsisOptionsText(
      Collection<ArgSpec> done,
      List<OptionSpec> options,
      Comparator<OptionSpec> order,
      boolean clusterBooleanOptions) {
    return super.createDetailedSynopsisOptionsText(
        done, withoutFormerNames(options), order, clusterBooleanOptions);
  }
}
