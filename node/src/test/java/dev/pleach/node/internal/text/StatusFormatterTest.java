package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the text that {@link StatusFormatter} produces from the JSON status of a node. */
class StatusFormatterTest {
  private static final Instant NOW = Instant.parse("2030-05-06T12:00:00Z");

  private static List<String> text(String json) {
    JsonNode status = Json.parse("the status", json.replace('\'', '"'));
    return StatusFormatter.of(status, NOW, ZoneOffset.UTC);
  }

  @Test
  void of_attachmentsInHistories_namesTheCommandsThatFreeThem() {
    assertThat(text("{'room': {'attachments': 900, 'unnamed': 700, 'inHistory': 600}}"))
        .anyMatch(line -> line.matches(" +600 .* in earlier versions and deleted documents"))
        .anyMatch(line -> line.contains("'client collection retention'"));
  }

  @Test
  void of_peersAndReplicators_printsRouteTimeAndLag() {
    assertThat(
            text(
                """
                {'peerId': 'ME', 'databases': 1, 'collections': 2, 'scopes': 3,
                 'pending': 2,
                 'peers': [
                  {'peer': 'A', 'route': 'direct', 'sharedScopes': 3, 'inSync': true,
                   'since': '2030-05-06T10:32:11.5Z', 'behind': 0},
                  {'peer': 'B', 'route': 'relayed', 'sharedScopes': 3, 'inSync': false,
                   'since': '2030-05-05T10:32:11.5Z', 'behind': 7}],
                 'replicators': [
                  {'address': '/to/a', 'connected': true, 'collections': ['todos'], 'behind': 0,
                   'lastError': null, 'paused': false},
                  {'address': '/to/c', 'connected': false, 'collections': [], 'behind': 1,
                   'lastError': 'cannot dial /to/c: refused', 'paused': false,
                   'lastErrorAt': '2030-05-06T11:59:00Z'},
                  {'address': '/to/d', 'connected': false, 'paused': true}]}
                """))
        .containsExactly(
            "Node ME",
            "  1 database, 2 collections",
            "  2 blocks waiting for earlier ones",
            "",
            "Peers",
            "  A",
            "    direct, in sync, connected since 10:32",
            "  B",
            "    through a relay, 7 documents to sync, connected since 2030-05-05 10:32",
            "",
            "Replicators",
            "  /to/a",
            "    only todos, connected",
            "  /to/c",
            "    not connected, 1 document behind",
            "    11:59: cannot dial /to/c: refused",
            "    → check that the peer is running and listens on this address",
            "  /to/d",
            "    paused",
            "    → continue with 'client p2p replicator resume /to/d'");
  }

  @Test
  void of_emptyNode_suggestsFirstSteps() {
    assertThat(text("{'peerId': 'ME', 'scopes': 0}"))
        .contains("  no peer is connected")
        .filteredOn(line -> line.contains("→"))
        .hasSize(2);
  }

  @Test
  void of_privateDatabases_printsRightsOrWaitingReason() {
    assertThat(
            text(
                """
                {'peerId': 'ME', 'scopes': 1, 'closedDatabases': [
                  {'address': 'pleach1a', 'closed': true, 'role': 'write'},
                  {'address': 'pleach1c', 'closed': true, 'role': 'owner', 'onlyOwner': true},
                  {'address': 'pleach1b', 'closed': true, 'role': null, 'waiting': 'nobody met',
                   'uncounted': {'todos': 2}}]}
                """))
        .containsSequence(
            "Private databases",
            "  pleach1a",
            "    this device may read and write",
            "  pleach1c",
            "    this device may do everything",
            "    " + StatusFormatter.SINGLE_OWNER_WARNING,
            "    → " + StatusFormatter.SINGLE_OWNER_REMEDY,
            "  pleach1b",
            "    this device may do nothing",
            "    nobody met",
            "    2 documents of 'todos' with changes of this device that nobody else"
                + " accepts, made before the device learned that it may not write there");
  }

  @Test
  void of_problemsAndTopics_printsProblemsButNoTopicNames() {
    List<String> lines =
        text(
            """
            {'peerId': 'ME', 'scopes': 1, 'damaged': [{}], 'collectionsLeftOut': ['x'],
             'offenders': [{'peer': 'E', 'faults': 2, 'lastFault': 'a\\u001b[2J\\u202eb'}],
             'pools': [{'topic': 'secret', 'connected': 1, 'inSync': 0, 'unreachable': 'gone'}]}
            """);
    assertThat(lines)
        .contains(
            "  no. 1: 1 peer, 0 in sync",
            "    peers cannot be found: gone",
            "  1 document cannot be read from the disk",
            "  E violated the protocol 2 times, last: a [2J b")
        .noneMatch(line -> line.contains("secret"));
  }

  @Test
  void of_writesRejected_printsProblem() {
    assertThat(text("{'writesRefused': 'the disk is full'}"))
        .contains(
            "Problems",
            "  nothing can be written: the disk is full",
            "    → when a full disk has free space again, the node resumes automatically");
  }

  @Test
  void of_storeUnreachable_printsOnlyThatProblem() {
    assertThat(text("{'peerId': 'ME', 'storeAway': true, 'writesRefused': 'the server is away'}"))
        .containsExactly("Node ME", "", "Problems", "  nothing can be written: the server is away");
  }

  @Test
  void of_tokenRefused_printsRemedy() {
    assertThat(text("{'tokenRefused': true}"))
        .containsSequence(
            "  the signalling server refuses the token of this node",
            "    → run 'pleach signal token --all-rooms', and add '?token=TOKEN' to --signal");
  }

  @Test
  void of_attachmentsWaitForDiskSpace_printsProblem() {
    assertThat(text("{'attachmentsWait': true}"))
        .contains(
            "Problems",
            "  the disk is nearly full, so the attachments of peers are not downloaded",
            "    → free some disk space, and the attachments are downloaded automatically");
  }

  @Test
  void of_busyRemoteStorage_printsProgress() {
    assertThat(
            text(
                """
                {'storages': [{'address': 'folder:/d', 'busy': true,
                 'blocksIn': 1200, 'blocksOut': 3,
                 'findings': [{'log': 'a/b', 'writer': 'E', 'text': 'incomplete: 1 is lacking'},
                              {'log': 'a/c', 'text': 'stale'}]}]}
                """))
        .contains(
            "  folder:/d",
            "    not read yet, busy, 1,200 blocks read and 3 written so far",
            "    the log that E writes is incomplete: 1 is lacking",
            "    a/c is stale");
  }

  @Test
  void of_purgeProblems_namesTheDocuments() {
    assertThat(
            text(
                """
                {'peerId': 'ME', 'scopes': 1,
                 'purgeProblems': [
                  {'kind': 'needs_admin', 'document': 'ab', 'collection': 'jobs', '_id': 'roof'}]}
                """))
        .containsSequence(
            "Purges",
            "  document \"roof\" of 'jobs' keeps a former value after concurrent purges",
            "    → sync with a device of an admin");
  }

  @Test
  void of_incompatiblePeer_showsTheReasonAndNoOtherRemedy() {
    assertThat(
            text(
                """
                {'peerId': 'ME', 'scopes': 1,
                 'replicators': [{'address': '/a', 'peer': 'OLD', 'lastError': 'upgrade the peer'}],
                 'incompatiblePeers': [{'peer': 'OLD', 'reason': 'upgrade the peer'}]}
                """))
        .contains("    upgrade the peer")
        .containsSequence("Problems", "  OLD: upgrade the peer")
        .noneMatch(line -> line.contains("check that the peer is running"));
  }
}
