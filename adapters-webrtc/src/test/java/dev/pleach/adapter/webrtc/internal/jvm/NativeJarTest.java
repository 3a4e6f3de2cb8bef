package dev.pleach.adapter.webrtc.internal.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the Maven classifier and the installation instructions of {@link NativeJar}. */
class NativeJarTest {
  @Test
  void of_javaSystemProperties_returnsTheMavenClassifier() {
    assertThat(NativeJar.of("Linux", "amd64").classifier()).isEqualTo("linux-x86_64");
    assertThat(NativeJar.of("Mac OS X", "aarch64").classifier()).isEqualTo("macos-aarch64");
    assertThat(NativeJar.of("Windows 11", "amd64").classifier()).isEqualTo("windows-x86_64");
  }

  @Test
  void remedyIfAbsent_jarIsAbsent_namesTheJarAndTheFolder() {
    assertThat(new NativeJar("linux-none").remedyIfAbsent().orElseThrow())
        .containsPattern("webrtc-java-[\\d.]+-linux-none\\.jar")
        .contains("/usr/local/lib/pleach");
    assertThat(new NativeJar("windows-none").remedyIfAbsent().orElseThrow())
        .contains("the folder lib of the installation");
  }
}
