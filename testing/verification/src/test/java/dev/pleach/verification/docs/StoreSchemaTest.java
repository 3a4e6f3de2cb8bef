package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.upgrade.FormerSchema;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the store format specification lists exactly the names that the code stores. */
class StoreSchemaTest {
  private static final Path SPEC =
      Path.of(System.getProperty("pleach.root"), "docs/spec/store-format.md");

  /** The first cell of a row, up to the variable part of the name. */
  private static final Pattern NAME = Pattern.compile("(?m)^\\| `([^`<0-9]+)");

  @Test
  void tables_matchTheSpecification() throws Exception {
    assertThat(specified("| index |"))
        .containsExactlyInAnyOrderElementsOf(constants(StoreSchema.Tables.class));
  }

  @Test
  void stateRecords_matchTheSpecification() throws Exception {
    List<String> records = constants(StoreSchema.Records.class);
    records.addAll(constants(dev.pleach.docdb.internal.store.StoreSchema.class));

    assertThat(specified("| state record |")).containsExactlyInAnyOrderElementsOf(records);
  }

  @Test
  void obsoleteNames_areDescribedInTheSpecification() throws Exception {
    List<String> obsolete = constants(FormerSchema.class);

    assertThat(Files.readString(SPEC)).contains(obsolete.stream().map(name -> "`" + name).toList());
  }

  private static List<String> specified(String tableHeader) throws IOException {
    String spec = Files.readString(SPEC);
    int start = spec.indexOf(tableHeader);
    Matcher names = NAME.matcher(spec.substring(start, spec.indexOf("\n\n", start)));
    return names.results().map(match -> match.group(1)).toList();
  }

  private static List<String> constants(Class<?> schema) throws IllegalAccessException {
    List<String> values = new ArrayList<>();
    for (Field field : schema.getFields()) {
      values.add((String) field.get(null));
    }
    return values;
  }
}
