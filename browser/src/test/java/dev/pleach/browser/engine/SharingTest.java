package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.Document;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how web pages share documents, members, attachments, messages and ephemeral values. */
@Tag("long")
class SharingTest {
  private final InMemNetwork network = InMemNetwork.create();
  private final SimulatedPage alice = new SimulatedPage(network);
  private final SimulatedPage bob = new SimulatedPage(network);

  @AfterEach
  void close() {
    alice.close();
    bob.close();
  }

  private static List<Document> members(SimulatedPage page) {
    return new Arguments(Document.parse("{\"all\":" + page.call("members", "") + "}"))
        .documents("all");
  }

  private void share() {
    String database = alice.create();
    alice.call("insert", "'documents': [{'_id': 1}]");
    bob.call("join", "'invite': '" + alice.callForString("share", "") + "'");
    bob.select(database, "notes");
    assertThat(bob.call("awaitCollection", "'timeoutMillis': 60000")).isEqualTo("\"notes\"");
    assertThat(bob.call("awaitInSync", "'timeoutMillis': 60000")).containsOnlyDigits();
  }

  @Test
  void join_byInvite_receivesDocuments() {
    share();
    assertThat(bob.call("find", "")).isEqualTo("[{\"_id\":1}]");
    assertThat(bob.call("status", "")).contains("\"isConnected\":true");
  }

  @Test
  void purgeHistory_marksEarlierVersionsAndRefusesToRestoreThem() {
    alice.create();
    alice.call("insert", "'documents': [{'_id': 1, 'n': 1}]");
    alice.call("update", "'filter': {}, 'update': {'$set': {'n': 2}}");
    alice.call("purgeHistory", "'filter': {}");
    Document first =
        new Arguments(Document.parse("{\"all\":" + alice.call("history", "'id': 1") + "}"))
            .documents("all")
            .get(0);
    String version = "'id': 1, 'commits': ['" + first.text("commit").orElseThrow() + "']";

    assertThat(first.toJson()).contains("\"isPurged\":true");
    assertThat(alice.call("at", version)).contains("\"n\":{\"$purged\":true}");
    assertThat(alice.call("restore", version))
        .startsWith("InvalidArgument")
        .contains("were purged");
    assertThat(alice.call("status", "")).contains("\"purgeProblems\":[]");
  }

  @Test
  void observeSchemaVersions_versionSetByPeerOrOtherTab_sendsBothVersions() throws Exception {
    share();
    bob.call("observeSchemaVersions", "'observation': 'v'");
    assertThat(bob.nextEvent()).isEqualTo("v: [0,0]");
    alice.call("setSchema", "'schema': {'version': 2}");
    bob.awaitEvent("v: [2,0]");
    assertThat(bob.call("newestSchemaVersion", "")).isEqualTo("2");
    bob.call("setSchema", "'schema': {'version': 3}");
    bob.awaitEvent("v: [3,3]");
  }

  @Test
  void rules_areSetAndRead() {
    alice.createPrivate("Alice");
    alice.call("setRules", "'name': 'notes', 'rules': {'creatorOnly': true}");
    assertThat(alice.call("setRules", "'name': 'notes', 'rules': {'creator': true}"))
        .startsWith("InvalidArgument");
    assertThat(alice.call("rules", "'name': 'notes'")).contains("\"creatorOnly\":true");
  }

  @Test
  void retention_isSetReadAndRemoved() {
    alice.create();
    alice.call("setRetention", "'seconds': 3600");
    assertThat(alice.call("setRetention", "'seconds': 0")).startsWith("InvalidArgument");
    assertThat(alice.call("retention", "")).isEqualTo("{\"seconds\":3600,\"smallValues\":true}");
    alice.call("removeRetention", "");
    assertThat(alice.call("retention", "")).isEqualTo("null");
  }

  @Test
  void observeText_afterHistoryPurgeAndErasure_continues() throws Exception {
    share();
    String text = "'id': 1, 'path': 'text', ";
    alice.call("mergeText", text + "'seen': '', 'text': 'milk'");
    bob.call("observeText", text + "'observation': 'o'");
    bob.awaitEvent("o: [true,[{\"insert\":\"milk\"}]]");
    assertThat(alice.call("purgeHistory", "'filter': {}")).isEqualTo("{\"purgedCount\":1}");
    alice.call("mergeText", text + "'seen': 'milk', 'text': 'oat milk'");
    bob.awaitEvent("o: [true,[{\"insert\":\"oat milk\"}]]");
    bob.call("mergeText", text + "'seen': 'oat milk', 'text': 'oat milk!'");
    bob.awaitEvent("o: [true,[{\"insert\":\"oat milk!\"}]]");

    assertThat(alice.call("erase", "'filter': {'_id': 1}")).isEqualTo("{\"erasedCount\":1}");
    bob.awaitEvent("o: [false,[]]");
    alice.call("mergeText", text + "'seen': '', 'text': 'eggs'");
    bob.awaitEvent("o: [true,[{\"insert\":\"eggs\"}]]");
  }

  @Test
  void watchText_documentOutsideSubscriptions_startsWithFetchedText() throws Exception {
    String database = alice.create();
    alice.call("insert", "'documents': [{'_id': 1, 'text': 'milk'}]");
    bob.call("join", "'collections': [], 'invite': '" + alice.callForString("share", "") + "'");
    bob.select(database, "other");
    bob.call("addSubscription", "'partial': 'notes', 'name': 's', 'filter': {'_id': 2}");
    bob.call("awaitComplete", "'partial': 'notes', 'timeoutMillis': 60000");
    bob.select(database, "notes");
    assertThat(bob.call("count", "")).isEqualTo("0");

    bob.call("watchText", "'id': 1, 'path': 'text', 'key': 'k', 'observation': 'o'");

    assertThat(bob.nextEvent()).isEqualTo("o: [\"k\",0,true,false,[{\"insert\":\"milk\"}]]");
  }

  @Test
  void awaitCollection_noPeerHasIt_failsAfterTimeout() {
    bob.create();
    assertThat(bob.call("awaitCollection", "'timeoutMillis': 10"))
        .startsWith("UnknownCollection: ");
  }

  @Test
  void members_areInvitedAndRemoved() throws Exception {
    String database = alice.createPrivate("Alice");
    alice.call("insert", "'documents': [{'_id': 1}]");
    alice.call("observeMembers", "'observation': 'm'");
    assertThat(alice.nextEvent()).contains("\"name\":\"Alice\"", "\"role\":\"owner\"");
    String link =
        alice.callForString("invite", "'role': 'read', 'name': 'Bob', 'validForMillis': 60000000");
    bob.call("join", "'invite': '" + link + "', 'device': 'phone'");
    bob.select(database, "notes");
    assertThat(bob.call("awaitCollection", "'timeoutMillis': 60000")).isEqualTo("\"notes\"");
    assertThat(bob.call("joinFailure", "")).isEqualTo("null");
    assertThat(bob.call("insert", "'documents': [{'_id': 2}]")).startsWith("NotAllowed: ");
    assertThat(alice.call("grant", "'member': 'Bob', 'role': 'write'")).contains("\"warnings\":[]");
    assertThat(members(alice).get(1).text("role")).contains("write");
    Document phone =
        members(alice).get(1).list("devices").orElseThrow().stream()
            .map(one -> Document.of("it", one).document("it").orElseThrow())
            .findFirst()
            .orElseThrow();
    assertThat(phone.text("name")).contains("phone");
    assertThat(alice.call("removeDevice", "'peer': '" + phone.text("peer").orElseThrow() + "'"))
        .contains("\"isFinal\":true");
    assertThat(alice.call("revoke", "'member': 'Bob'")).contains("\"isFinal\":true");
    assertThat(alice.call("revokedLocalWrites", "")).isEqualTo("{}");
    assertThat(alice.call("invite", "'role': 'boss'"))
        .startsWith("InvalidArgument: there is no role 'boss': use one of relay, read, write");
    assertThat(alice.call("inviteOwnDevice", "")).startsWith("NotAllowed: a second owner device");
    alice.call("addRecoveryLink", "'link': " + alice.call("prepareRecoveryLink", ""));
    assertThat(alice.callForString("inviteOwnDevice", "'validForEver': true"))
        .startsWith("pleach:");
  }

  @Test
  void readAttachment_storedOnOtherPeer_receivesItInParts() throws Exception {
    share();
    byte[] part = new byte[1 << 20];
    part[7] = 1;
    String bytes = "'bytes': {'$bytes': '" + Base64.getEncoder().encodeToString(part) + "'}";
    alice.call("beginAttachment", "'observation': 'a', 'type': 'image/png'");
    alice.call("writeAttachment", "'observation': 'a', " + bytes);
    alice.call("writeAttachment", "'observation': 'a', 'bytes': {'$bytes': 'AQI='}");
    String photo = alice.call("finishAttachment", "'observation': 'a'");
    assertThat(photo).contains("image/png", "1048578");
    assertThat(alice.call("finishAttachment", "'observation': 'a'")).startsWith("InvalidState: ");
    assertThat(bob.call("readAttachment", "'observation': 'b', 'attachment': " + photo))
        .isEqualTo("null");
    assertThat(bob.nextEvent())
        .startsWith("b: [{\"$bytes\":\"AAAAAAAAAAE")
        .hasSizeGreaterThan(1 << 20);
    assertThat(bob.nextEvent()).isEqualTo("b: [{\"$bytes\":\"AQI=\"}]");
    assertThat(bob.nextEvent()).isEqualTo("b: []");
  }

  @Test
  void publish_message_reachesOtherPeersAndOtherPages() throws Exception {
    share();
    bob.call("subscribe", "'topic': 'typing', 'observation': 'bob 1'");
    alice.call("subscribe", "'topic': 'typing', 'observation': 'tab 1'");
    alice.call("subscribe", "'topic': 'typing', 'observation': 'other 1'");
    alice.call("publish", "'topic': 'typing', 'page': 'tab', 'message': {'at': 7}");
    assertThat(bob.nextEvent()).startsWith("bob 1: [{\"at\":7},\"");
    assertThat(alice.nextEvent()).isEqualTo("other 1: [{\"at\":7}]");
  }

  @Test
  void shareValues_pageStops_removesItsValues() throws Exception {
    share();
    bob.call("shareValues", "'topic': 'here', 'observation': 'bob 1', 'values': {'name': 'Bob'}");
    alice.call("shareValues", "'topic': 'here', 'observation': 'tab 1', 'values': {}");
    alice.call("shareValues", "'topic': 'here', 'observation': 'two 1', 'values': {'at': 7}");
    alice.awaitEvent("tab 1: [{\"values\":{\"at\":7}}]");
    String last = bob.nextEvent();
    while (!last.contains("{\"at\":7}")) {
      last = bob.nextEvent();
    }
    alice.call("stopObserving", "'observation': 'two 1'");
    bob.awaitEvent("bob 1: []");
  }
}
