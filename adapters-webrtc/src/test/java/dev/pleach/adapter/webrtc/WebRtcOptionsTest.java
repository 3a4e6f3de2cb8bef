package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the printed form of {@link WebRtcOptions}. */
class WebRtcOptionsTest {
  @Test
  void toString_withJoinToken_omitsTheToken() {
    WebRtcOptions options = WebRtcOptions.defaults().withTokens("hidden");

    assertThat(options.toString()).contains("servers").doesNotContain("hidden");
  }
}
