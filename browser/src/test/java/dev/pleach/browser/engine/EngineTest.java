package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the document, query and history calls that a web page sends to its {@link Engine}. */
class EngineTest {
  private final Page page = new Page(InMemNetwork.create());

  @BeforeEach
  void create() {
    page.create("");
  }

  @AfterEach
  void close() {
    page.close();
  }

  private String call(String name, String arguments) {
    return page.call(name, arguments);
  }

  @Test
  void documents_areWrittenAndFound() {
    call("insert", "'documents': [{'_id': 1, 'n': 2}, {'_id': 2, 'n': 5}]");
    assertThat(call("update", "'filter': {'n': 2}, 'update': {'$inc': {'n': 1}}"))
        .isEqualTo(
            "{\"upsertedId\":null,\"matchedCount\":1,\"modifiedCount\":1,\"upsertedCount\":0}");
    assertThat(call("find", "'sort': '{\\'n\\': -1}'".replace("\\'", "\\\"")))
        .isEqualTo("[{\"_id\":2,\"n\":5},{\"_id\":1,\"n\":3}]");
  }

  @Test
  void callsOfACollectionThatIsOpened_areAnsweredInTheirOrder() {
    List<CompletableFuture<String>> answers =
        List.of(
            page.begin("insert", "'documents': [{'_id': 1, 'n': 2}]"),
            page.begin("update", "'filter': {'_id': 1}, 'update': {'$inc': {'n': 1}}"),
            page.begin("update", "'filter': {'_id': 1}, 'update': {'$mul': {'n': 2}}"));
    assertThat(call("find", "")).isEqualTo("[{\"_id\":1,\"n\":6}]");
    assertThat(answers).allMatch(CompletableFuture::isDone);
    assertThat(call("dropCollection", "")).isEqualTo("true");
    assertThat(call("dropCollection", "")).isEqualTo("false");
    assertThat(call("find", "")).as("no peer has the documents").isEqualTo("[]");
  }

  @Test
  void elementsOfLists_areChosenByArrayFilters() {
    call("insert", "'documents': [{'_id': 1, 'steps': [{'hours': 2}, {'hours': 9}]}]");
    call(
        "update",
        "'filter': {}, 'update': {'$set': {'steps.$[step].long': true}},"
            + " 'arrayFilters': [{'step.hours': {'$gt': 8}}]");
    assertThat(call("find", ""))
        .isEqualTo("[{\"_id\":1,\"steps\":[{\"hours\":2},{\"long\":true,\"hours\":9}]}]");
  }

  @Test
  void severalWrites_areOneCall() {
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
  void failures_sayWhatWasWrong() {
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
  void observation_sendsOnlyWhatIsNew() throws Exception {
    call("insert", "'documents': [{'_id': 1}, {'_id': 2}, {'_id': 3}]");
    call("observe", "'observation': 'o'");
    assertThat(page.event()).isEqualTo("o: [{\"_id\":1},{\"_id\":2},{\"_id\":3}]");
    call("update", "'filter': {'_id': 2}, 'update': {'$set': {'n': 1}}");
    assertThat(page.event()).isEqualTo("o: [[0,1],{\"_id\":2,\"n\":1},[2,1]]");
    call("delete", "'filter': {'_id': 1}");
    assertThat(page.event()).isEqualTo("o: [[1,2]]");
    call("stopObserving", "'observation': 'o'");
    call("observe", "'observation': 'p'");
    call("delete", "'filter': {'_id': 2}");
    assertThat(page.event()).startsWith("p: ");
    assertThat(page.event()).startsWith("p: ");
  }

  @Test
  void observation_ofPartsThatStay_saysNothing() throws Exception {
    call("insert", "'documents': [{'_id': 1, 'n': 1}]");
    call("observe", "'observation': 'o', 'projection': {'n': 1}");
    assertThat(page.event()).isEqualTo("o: [{\"_id\":1,\"n\":1}]");
    call("update", "'filter': {'_id': 1}, 'update': {'$set': {'other': 1}}");
    call("update", "'filter': {'_id': 1}, 'update': {'$set': {'n': 2}}");
    assertThat(page.event()).isEqualTo("o: [{\"_id\":1,\"n\":2}]");
  }

  @Test
  void past_isReadAndRestored() {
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
