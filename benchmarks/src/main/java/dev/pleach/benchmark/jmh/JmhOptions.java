package dev.pleach.benchmark.jmh;

import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/** Builds the options of a JMH run. */
public final class JmhOptions {
  private JmhOptions() {}

  /** Adds the options that every run uses to the requested options. */
  public static ChainedOptionsBuilder withCommonOptions(Options requested) {
    List<String> jvmArguments =
        new ArrayList<>(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"));
    jvmArguments.addAll(requested.getJvmArgsAppend().orElse(List.of()));
    return new OptionsBuilder()
        .parent(requested)
        .addProfiler(CpuProfiler.class)
        .shouldFailOnError(true)
        .jvmArgsAppend(jvmArguments.toArray(String[]::new));
  }
}
