package dev.pleach.docdb.internal.typed;

import static dev.pleach.docdb.internal.typed.ConstructorCode.unchangedFields;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.Opcode;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ConstructorCodeTest {
  record Implicit(String id, long count, double share, List<String> tags, boolean flag) {}

  record Compact(String id, long count, int step, String label, String note) {
    Compact {
      if (count > 1L << 40 || Objects.requireNonNull(id).chars().anyMatch(c -> c < ' ')) {
        throw new IllegalArgumentException("invalid: " + id);
      }
      step++;
      label = Objects.requireNonNullElse(label, id);
    }
  }

  record Explicit(String id, String name, String alias, String label) {
    Explicit(String id, String name, String alias, String label) {
      this.id = id;
      this.name = name;
      this.alias = name;
      this.label = label == null ? id : label;
    }
  }

  static final class Mutable {
    final String id;
    String label;

    Mutable(String id, String label) {
      this.id = id;
      this.label = label;
      complete();
    }

    private void complete() {
      label = Objects.requireNonNullElse(label, id);
    }
  }

  @Test
  void unchangedFields_areOnlyThoseThatCannotDependOnOthers() {
    assertThat(unchangedFields(Implicit.class))
        .containsOnly("id", "count", "share", "tags", "flag");
    assertThat(unchangedFields(Compact.class)).containsOnly("id", "count", "note");
    assertThat(unchangedFields(Explicit.class)).containsOnly("id");
    assertThat(unchangedFields(Mutable.class)).containsOnly("id");
  }

  @Test
  void instructionSizes_areThoseOfTheJdk() {
    for (Opcode opcode : Opcode.values()) {
      if (!opcode.isWide()) {
        assertThat(ConstructorCode.INSTRUCTION_SIZES.charAt(opcode.bytecode()) - '0')
            .as("%s", opcode)
            .isEqualTo(Math.max(0, opcode.sizeIfFixed()));
      }
    }
  }
}
