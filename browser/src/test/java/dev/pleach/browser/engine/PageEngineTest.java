package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the document, query and history calls that a web page sends to its {@link PageEngine}. */
class PageEngineTest {
  private final SimulatedPage page = new SimulatedPage(InMemNetwork.create());

  @BeforeEach
  void create() {
    page.create();
  }

  @AfterEach
  void close() {
    page.close();
  }

  private String call(String name, String arguments) {
    return page.call(name, arguments);
  }

  @Test
  void find_afterInsertAndUpdate_returnsSortedDocuments() {
    call("insert", "'documents': [{'_id': 1, 'n': 2}, {'_id': 2, 'n': 5}]");
    assertThat(call("update", "'filter': {'n': 2}, 'update': {'$inc': {'n': 1}}"))
        .isEqualTo(
            "{\"upsertedId\":null,\"matchedCount\":1,\"modifiedCount\":1,\"upsertedCount\":0}");
    assertThat(call("find", "'sort': '{\\'n\\': -1}'".replace("\\'", "\\\"")))
        .isEqualTo("[{\"_id\":2,\"n\":5},{\"_id\":1,\"n\":3}]");
  }

  @Test
  void call_whileCollectionIsOpening_runsInOrder() {
    List<CompletableFuture<String>> answers =
        List.of(
            page.callAsync("insert", "'documents': [{'_id': 1, 'n': 2}]"),
            page.callAsync("update", "'filter': {'_id': 1}, 'update': {'$inc': {'n': 1}}"),
            page.callAsync("update", "'filter': {'_id': 1}, 'update': {'$mul': {'n': 2}}"));
    assertThat(call("find", "")).isEqualTo("[{\"_id\":1,\"n\":6}]");
    assertThat(answers).allMatch(CompletableFuture::isDone);
    assertThat(call("evictCollection", "")).isEqualTo("false");
    assertThat(call("find", "")).as("the unsent document is kept").contains("6");
    assertThat(call("evictCollection", "'discardUnsent': true")).isEqualTo("true");
    assertThat(call("find", "")).as("no peer has the documents").isEqualTo("[]");
  }

  @Test
  void update_withArrayFilters_changesMatchingElements() {
    call("insert", "'documents': [{'_id': 1, 'steps': [{'hours': 2}, {'hours': 9}]}]");
    call(
        "update",
        "'filter': {}, 'update': {'$set': {'steps.$[step].long': true}},"
            + " 'arrayFilters': [{'step.hours': {'$gt': 8}}]");
    assertThat(call("find", ""))
        .isEqualTo("[{\"_id\":1,\"steps\":[{\"hours\":2},{\"long\":true,\"hours\":9}]}]");
  }

  @Test
  void bulkWrite_severalOperations_appliesAllAndRejectsUnknownOnes() {
    assertThat(
            call(
                "bulkWrite",
                "'operations': [{'insertOne': {'document': {'_id': 1}}},"
                    + " {'updateOne': {'filter': {'_id': 2}, 'update': {'$set': {'n': 1}},"
                    + " 'upsert': true}}, {'deleteOne': {'filter': {'_id': 1}}}]"))
        .contains("\"insertedIds\":{\"0\":1}", "\"upsertedIds\":{\"1\":2}", "\"deletedCount\":1");
    assertThat(call("bulkWrite", "'operations': [{'insertOnce': {}}]"))
        .startsWith("InvalidArgument: there is no operation 'insertOnce': use insertOne");
  }

  @Test
  void call_invalidArguments_reportsKindAndMessage() {
    call("insert", "'documents': [{'_id': 1}]");
    assertThat(call("insert", "'documents': [{'_id': 1}]")).startsWith("DuplicateId: ");
    assertThat(call("insert", "")).startsWith("InvalidArgument: 'documents' must be an array");
    assertThat(call("delete", "'many': true"))
        .isEqualTo("InvalidArgument: 'filter' must be an object, got nothing");
    assertThat(call("delete", "'filter': 'hedge'")).endsWith("got \"hedge\"");
    assertThat(call("find", "'filter': {'n': {'$near': 1}}")).startsWith("InvalidQuery: ");
    assertThat(call("fly", "")).isEqualTo("InvalidArgument: there is no call 'fly'");
  }

  @Test
  void observe_resultChanges_sendsOnlyChangedDocuments() throws Exception {
    call("insert", "'documents': [{'_id': 1}, {'_id': 2}, {'_id': 3}]");
    call("observe", "'observation': 'o'");
    assertThat(page.nextEvent()).isEqualTo("o: [{\"_id\":1},{\"_id\":2},{\"_id\":3}]");
    call("update", "'filter': {'_id': 2}, 'update': {'$set': {'n': 1}}");
    assertThat(page.nextEvent()).isEqualTo("o: [[0,1],{\"_id\":2,\"n\":1},[2,1]]");
    call("delete", "'filter': {'_id': 1}");
    assertThat(page.nextEvent()).isEqualTo("o: [[1,2]]");
    call("stopObserving", "'observation': 'o'");
    call("observe", "'observation': 'p'");
    assertThat(page.nextEvent()).startsWith("p: ");
    call("delete", "'filter': {'_id': 2}");
    assertThat(page.nextEvent()).startsWith("p: ");
  }

  @Test
  void observe_changeOutsideProjection_sendsNoEvent() throws Exception {
    call("insert", "'documents': [{'_id': 1, 'n': 1}]");
    call("observe", "'observation': 'o', 'projection': {'n': 1}");
    assertThat(page.nextEvent()).isEqualTo("o: [{\"_id\":1,\"n\":1}]");
    call("update", "'filter': {'_id': 1}, 'update': {'$set': {'other': 1}}");
    call("update", "'filter': {'_id': 1}, 'update': {'$set': {'n': 2}}");
    assertThat(page.nextEvent()).isEqualTo("o: [{\"_id\":1,\"n\":2}]");
  }

  @Test
  void restore_earlierOrDeletedVersion_bringsItBack() {
    call("insert", "'documents': [{'_id': 1, 'n': 1}]");
    call("update", "'filter': {'_id': 1}, 'update': {'$set': {'n': 2, 'm': 1}}");
    String history = "{\"all\":" + call("history", "'id': 1") + "}";
    String first =
        new Arguments(Document.parse(history)).documents("all").get(0).text("commit").orElseThrow();
    assertThat(call("at", "'id': 1, 'commits': ['" + first + "']"))
        .isEqualTo("{\"_id\":1,\"n\":1}");
    call("restore", "'id': 1, 'commits': ['" + first + "']");
    assertThat(call("find", "")).isEqualTo("[{\"_id\":1,\"n\":1}]");
    call("delete", "'filter': {'_id': 1}");
    assertThat(call("find", "")).isEqualTo("[]");
    assertThat(call("restore", "'id': 1")).isEqualTo("{\"_id\":1,\"n\":1}");
    assertThat(call("find", "")).isEqualTo("[{\"_id\":1,\"n\":1}]");
    assertThat(call("restore", "'id': 2")).startsWith("InvalidArgument: there was no document");
  }
}
