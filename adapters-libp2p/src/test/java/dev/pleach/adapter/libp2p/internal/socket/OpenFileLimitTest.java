package dev.pleach.adapter.libp2p.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how {@link OpenFileLimit} derives the socket limit from the open file limit. */
class OpenFileLimitTest {
  @ParameterizedTest
  @CsvSource({"1024, 768", "65536, 61440", "unlimited, 2147483647", "1073741816, 2147483647"})
  void socketsMax_reservesDescriptorsForTheStore(String soft, int sockets) {
    String limits =
        "Max processes             63000                63000                processes\n"
            + "Max open files            "
            + soft
            + "                 524288               files\n";

    assertThat(OpenFileLimit.socketsMax(limits)).isEqualTo(sockets);
  }
}
