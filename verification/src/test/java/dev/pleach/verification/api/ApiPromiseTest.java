package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.api.fixture.Port;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/**
 * Tests the API compatibility check by comparing baselines of an earlier version with the current
 * {@link Port}.
 */
class ApiPromiseTest {
  private static final String PORT = Port.class.getName();
  private static final SortedMap<String, SortedSet<String>> TODAY =
      PublishedApi.of(List.of(Port.class));

  private static final String KEPT =
      PORT
          + """

            interface
            is java.lang.AutoCloseable
            int moved(int...)
            open
            <T> java.util.List<T> kept(T) throws java.io.IOException
            void demanded(java.lang.String)
            left to write: <T> java.util.List<T> kept(T) throws java.io.IOException
            left to write: void close() throws java.lang.Exception
            left to write: void given()
          """;
  private static final String DEMANDED = "  left to write: void demanded(java.lang.String)\n";

  @Test
  void whatIsAddedMovedUpOrGivenABodyBreaksNothing() {
    assertThat(ApiPromise.parse(KEPT + DEMANDED).brokenBy(TODAY)).isEmpty();
  }

  @Test
  void aMemberThatIsGoneIsNamed() {
    ApiPromise promise = ApiPromise.parse(KEPT + DEMANDED + "  int lost(long)\n");

    assertThat(promise.brokenBy(TODAY))
        .singleElement()
        .asString()
        .startsWith(PORT + " lacks \"int lost(long)\"")
        .contains("restore it");
  }

  @Test
  void aTypeThatIsGoneIsNamed() {
    ApiPromise promise = ApiPromise.parse("dev.pleach.Lost\n  class\n  new()\n");

    assertThat(promise.brokenBy(TODAY))
        .singleElement()
        .asString()
        .startsWith("dev.pleach.Lost was removed");
  }

  @Test
  void aMethodThatImplementersDoNotHaveIsNamed() {
    assertThat(ApiPromise.parse(KEPT).brokenBy(TODAY))
        .singleElement()
        .asString()
        .startsWith(PORT + " requires \"void demanded(java.lang.String)\"")
        .contains("give it a default implementation");
  }

  @Test
  void aTypeThatNobodyCouldImplementMayDemandMore() {
    ApiPromise promise = ApiPromise.parse(KEPT.replace("  open\n", ""));

    assertThat(promise.brokenBy(TODAY)).isEmpty();
  }

  @Test
  void aGrownPromiseHoldsWhatWasAndWhatIs() {
    ApiPromise earlier = ApiPromise.parse(KEPT + "  int lost(long)\ndev.pleach.Lost\n  class\n");

    ApiPromise grown = earlier.and(TODAY);

    assertThat(grown.types()).containsKey("dev.pleach.Lost");
    assertThat(grown.types().get(PORT))
        .contains("int lost(long)", "void given()")
        .doesNotContain("left to write: void given()");
    assertThat(ApiPromise.parse(grown.text())).isEqualTo(grown);
  }
}
