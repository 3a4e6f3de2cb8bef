package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the calls with which a web page edits and observes a collaborative text. */
@Tag("long")
class TextCallsTest {
  private static final String TEXT = "'id': 'list', 'path': 'text'";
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
    return page.call(name, TEXT + (arguments.isEmpty() ? "" : ", " + arguments));
  }

  @Test
  void mergeText_concurrentEdits_mergesThem() {
    assertThat(call("mergeText", "'seen': '', 'text': ''"))
        .isEqualTo("{\"text\":\"\",\"changes\":[]}");
    assertThat(page.call("find", "")).as("a merge without changes writes nothing").isEqualTo("[]");
    call("mergeText", "'seen': '', 'text': 'milk'");
    call("mergeText", "'seen': 'milk', 'text': 'milk, eggs'");
    assertThat(call("mergeText", "'seen': 'milk', 'text': 'oat milk'"))
        .isEqualTo(
            "{\"text\":\"oat milk, eggs\",\"changes\":"
                + "[{\"at\":8,\"deleted\":\"\",\"inserted\":\", eggs\"}]}");
  }

  @Test
  void editText_textHasChanged_returnsNull() {
    assertThat(call("editText", "'seen': '', 'edits': [{'insert': 'milk'}]"))
        .isEqualTo("[{\"insert\":\"milk\"}]");
    assertThat(call("editText", "'seen': '', 'edits': [{'insert': 'eggs'}]")).isEqualTo("null");
    assertThat(
            call(
                "editText",
                "'seen': 'milk', 'edits': [{'retain': 4, 'attributes': {'bold': true}}]"))
        .isEqualTo("[{\"insert\":\"milk\",\"attributes\":{\"bold\":true}}]");
    page.call("insert", "'documents': [{'_id': 'five', 'text': 5}]");
    assertThat(
            page.call(
                "editText", "'id': 'five', 'path': 'text', 'seen': '', 'edits': [{'insert': 'a'}]"))
        .startsWith("Invalid");
  }

  @Test
  void observeText_markAdded_sendsEvent() throws Exception {
    call("editText", "'edits': [{'insert': 'milk'}]");
    call("observeText", "'observation': 'o'");
    assertThat(page.nextEvent()).isEqualTo("o: [true,[{\"insert\":\"milk\"}]]");
    call("editText", "'edits': [{'retain': 4, 'attributes': {'bold': true}}]");
    assertThat(page.nextEvent())
        .isEqualTo("o: [true,[{\"insert\":\"milk\",\"attributes\":{\"bold\":true}}]]");
  }

  @Test
  void cursor_insertionBeforeIt_followsItsCharacter() {
    call("editText", "'edits': [{'insert': 'milk'}]");
    String cursor = page.callForString("cursor", TEXT + ", 'at': 4");
    call("editText", "'edits': [{'insert': 'oat '}]");
    assertThat(call("indexOf", "'cursor': '" + cursor + "'")).isEqualTo("8");
  }
}
