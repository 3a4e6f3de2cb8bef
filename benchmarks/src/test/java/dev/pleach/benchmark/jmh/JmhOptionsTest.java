package dev.pleach.benchmark.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;

class JmhOptionsTest {
  @Test
  void withCommonOptions_requestedJvmArguments_arePreserved() {
    Options requested = new OptionsBuilder().jvmArgsAppend("-Xmx1g").build();

    assertThat(JmhOptions.withCommonOptions(requested).build().getJvmArgsAppend().get())
        .contains("-Xmx1g");
  }
}
