package dev.pleach.android;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each ABI folder contains SQLite for the right processor. */
class NativeLibrariesTest {
  private static final int ELF_MACHINE_OFFSET = 18;

  @ParameterizedTest
  @CsvSource({"arm64-v8a, 183", "armeabi-v7a, 40", "x86, 3", "x86_64, 62"})
  void library_ofEachAbi_hasMatchingElfMachine(String abi, int machine) throws IOException {
    try (InputStream library =
        getClass().getResourceAsStream("/lib/" + abi + "/libsqlitejdbc.so")) {
      library.skipNBytes(ELF_MACHINE_OFFSET);
      assertThat(library.read()).isEqualTo(machine);
    }
  }
}
