package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Stored;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the fields that another library's annotation excludes. */
class IgnoredFieldsTest {
  @Retention(RetentionPolicy.RUNTIME)
  @interface Transient {}

  static class Login {
    @JsonIgnore String password = "secret";
  }

  static class Admin extends Login {}

  static class Session {
    String password = "secret";

    @Transient
    String getPassword() {
      return password;
    }
  }

  record Credentials(@JsonIgnore String password) {}

  record Team(String id, List<Login> members) {}

  static class User {
    String id = "ann";
    @JsonIgnore transient String password = "secret";
    @JsonIgnore @Stored String hash = "x";

    @JsonIgnore(false)
    String name = "Ann";

    @JsonIgnore
    boolean isAdmin() {
      return false;
    }
  }

  @Test
  void of_annotatedFieldOrGetter_isRefused() {
    for (Class<?> type : List.of(Login.class, Admin.class, Session.class, Credentials.class)) {
      assertThatThrownBy(() -> Mapping.of(type))
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContainingAll("'password'", "@Stored");
    }
  }

  @Test
  void toDocument_annotatedFieldOfANestedClass_isRefusedUnlessTheClassHasAConverter() {
    Mapping<Team> mapping = Mapping.of(Team.class);
    assertThatThrownBy(() -> mapping.toDocument(new Team("a", List.of())))
        .hasMessageContaining("make the field transient");
    Mapping<Team> converted =
        mapping.withConverter(Login.class, String.class, _ -> "x", _ -> new Login());
    assertThat(converted.toDocument(new Team("a", List.of(new Login()))))
        .isEqualTo(json("{'_id':'a','members':['x']}"));
  }

  @Test
  void toDocument_transientOrStoredField_followsItsDeclaration() {
    assertThat(Mapping.of(User.class).toDocument(new User()))
        .isEqualTo(json("{'_id':'ann','hash':'x','name':'Ann'}"));
  }
}
