package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.replica.SyncReason;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the text form of the sync state and of the devices. */
class SyncStateFormatterTest {
  private static final Instant NOW = Instant.parse("2026-05-02T12:00:00Z");

  @ParameterizedTest
  @EnumSource(SyncReason.class)
  void formatState_pendingWork_listsCountsAndWholeRemedy(SyncReason reason) {
    JsonNode state =
        Json.node(
            "unsentDocuments",
            1,
            "unsentAttachments",
            2,
            "missingAttachments",
            3,
            "incompleteCollections",
            List.of("a\nb"),
            "remedy",
            reason.remedy());
    assertThat(SyncStateFormatter.formatState(state, NOW, ZoneOffset.UTC))
        .containsExactly(
            "Unsent changes, incomplete, never synced",
            "  1 unsent document",
            "  2 unsent attachments",
            "  3 missing attachments",
            "  incomplete collections: a b",
            "  → " + reason.remedy());
  }

  @Test
  void formatState_savedButNotCurrent_addsAHint() {
    ObjectNode state = Json.node("saved", true, "complete", true, "current", false);

    assertThat(SyncStateFormatter.formatState(state, NOW, ZoneOffset.UTC))
        .containsExactly("All saved, complete, never synced", "  the documents may be out of date");
    assertThat(SyncStateFormatter.formatState(state.put("current", true), NOW, ZoneOffset.UTC))
        .hasSize(1);
  }

  @Test
  void formatState_workInTheFolder_namesTheOverride() {
    assertThat(SyncStateFormatter.formatState(Json.node("inFolder", true), NOW, ZoneOffset.UTC))
        .anyMatch(line -> line.contains("?saved=written"));
  }

  @Test
  void formatDevices_membersWithEqualNames_groupsByIdWithoutControlCharacters() {
    List<JsonNode> devices =
        List.of(
            device("1", "A").put("name", "my\nphone").put("connected", true),
            device("1", "B")
                .put("lastContact", "2026-05-01T08:00:00Z")
                .put("missingDocuments", 10_000),
            device("2", "C").put("removed", true));
    assertThat(SyncStateFormatter.formatDevices(devices, NOW, ZoneOffset.UTC))
        .containsExactly(
            "Bob [2J",
            "  A (my phone)",
            "    connected, lacks no documents",
            "  B",
            "    last contact 2026-05-01 08:00, may lack 10,000 documents or more",
            "Bob [2J",
            "  C",
            "    never synced with this node, removed");
  }

  private static ObjectNode device(String memberId, String peer) {
    return Json.node("member", "Bob\u001b[2J", "memberId", memberId, "peer", peer);
  }
}
