package keyvalue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@link KeyValue} retains its values and its index across a restart. */
class KeyValueTest {
  @Test
  void valuesAndIndex_surviveARestart(@TempDir Path folder) {
    try (KeyValue database = new KeyValue(folder)) {
      database.put("hedge", "red");
      database.put("hedge", "green");
      database.put("lawn", "green");
      database.put("rose", "red");
      database.remove("rose");
    }
    try (KeyValue database = new KeyValue(folder)) {
      assertEquals(Optional.of("green"), database.get("hedge"));
      assertEquals(Optional.empty(), database.get("rose"));
      assertEquals(List.of("hedge", "lawn"), database.keysWith("green"));
      assertEquals(List.of(), database.keysWith("red"));
    }
  }
}
