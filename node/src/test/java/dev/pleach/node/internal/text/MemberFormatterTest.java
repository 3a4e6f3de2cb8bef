package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.member.Role;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.MemberText;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the parsing of roles and durations and the formatting of members in {@link
 * MemberFormatter}.
 */
class MemberFormatterTest {
  @ParameterizedTest
  @ValueSource(strings = {"write", "WRITE", " Write\n"})
  void role_anyCase_isParsed(String text) {
    assertThat(MemberText.role(text)).isEqualTo(Role.WRITE);
  }

  @Test
  void role_unknownName_listsValidRoles() {
    assertThatThrownBy(() -> MemberText.role("writer"))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageContainingAll("'writer'", "relay, read, write, admin, owner");
  }

  @ParameterizedTest
  @CsvSource({"30m, PT30M", "12h, PT12H", " 7 D , P7D", "4w, P28D", "999999w, P6999993D"})
  void expires_validDuration_isParsed(String text, Duration time) {
    assertThat(MemberText.expires(text)).contains(time);
  }

  @Test
  void expires_never_returnsEmpty() {
    assertThat(MemberText.expires(" Never ")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0d", "-1d", "7", "d", "", "1.5h", "7 days", "1000000w", "٧d"})
  void expires_invalidDuration_throwsWithRemedy(String text) {
    assertThatThrownBy(() -> MemberText.expires(text))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageContainingAll("'" + text + "'", "7d", "never");
  }

  @Test
  void list_expiredInvite_saysExpired() {
    JsonNode bob = json("{'name': 'Bob', 'role': 'read', 'expires': '2030-05-06T04:09:00Z'}");
    Instant now = Instant.parse("2030-05-06T12:00:00Z");
    assertThat(MemberFormatter.list(List.of(bob), now, ZoneOffset.UTC))
        .endsWith("  the invite expired at 04:09; 'database invite' creates a new invite");
  }

  @Test
  void list_printsRolesAndDevices() {
    List<JsonNode> members =
        List.of(
            json(
                """
                {'id': '11', 'name': 'Alice', 'role': 'owner', 'collections': [], 'expires': null,
                 'devices': [{'peer': 'A1', 'out': false, 'self': true},
                             {'peer': 'A2', 'out': true, 'self': false}]}
                """),
            json(
                """
                {'id': '22', 'name': 'Bob\\u001b[2J', 'role': 'write', 'collections': ['todos'],
                 'expires': '2030-05-13T12:00:00Z', 'devices': []}
                """),
            json("{'id': '33', 'name': '', 'role': null, 'devices': [{'peer': 'C1'}]}"));
    assertThat(MemberFormatter.list(members, Instant.parse("2030-05-06T12:00:00Z"), ZoneOffset.UTC))
        .containsExactly(
            "Alice, owner",
            "  id 11",
            "  device A1, this device",
            "  device A2, removed",
            "Bob [2J, write only in todos",
            "  id 22",
            "  invited until 2030-05-13 12:00",
            "(no name), removed",
            "  id 33",
            "  device C1",
            "One owner, one device: if the device is lost, nobody can remove it without a recovery link",
            "  → " + StatusFormatter.SINGLE_OWNER_REMEDY);
  }

  private static JsonNode json(String text) {
    return Json.parse("a member", text.replace('\'', '"'));
  }
}
