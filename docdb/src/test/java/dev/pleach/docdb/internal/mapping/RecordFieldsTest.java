package dev.pleach.docdb.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.InvalidDocumentException;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link RecordFields} with plain classes that imitate the classes that the Android build
 * generates for records.
 */
class RecordFieldsTest {
  static final class DesugaredRecord {
    final String city;
    final String street;

    DesugaredRecord(String street, String city) {
      this.street = street;
      this.city = city;
    }

    DesugaredRecord(String street, int code) {
      this(street, String.valueOf(code));
    }
  }

  static final class RecordWithoutParameterNames {
    final String city;
    final String street;

    RecordWithoutParameterNames(String arg0, String arg1) {
      this.street = arg0;
      this.city = arg1;
    }
  }

  @Test
  void inOrder_noRecordComponents_usesParameterNames() {
    assertThat(RecordFields.inOrder(DesugaredRecord.class, byName(DesugaredRecord.class)))
        .extracting(Field::getName)
        .containsExactly("street", "city");
  }

  @Test
  void inOrder_noParameterNames_throws() {
    assertThatThrownBy(
            () ->
                RecordFields.inOrder(
                    RecordWithoutParameterNames.class, byName(RecordWithoutParameterNames.class)))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("-parameters");
  }

  private static Map<String, Field> byName(Class<?> type) {
    Map<String, Field> fields = new TreeMap<>();
    for (Field field : type.getDeclaredFields()) {
      if (!field.isSynthetic()) {
        fields.put(field.getName(), field);
      }
    }
    return fields;
  }
}
