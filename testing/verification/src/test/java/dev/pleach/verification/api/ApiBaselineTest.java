package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.api.fixture.Facade;
import dev.pleach.verification.api.fixture.Port;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/**
 * Tests the API compatibility check by comparing baselines of an earlier version with the current
 * {@link Port}.
 */
class ApiBaselineTest {
  private static final String PORT = Port.class.getName();
  private static final SortedMap<String, SortedSet<String>> CURRENT =
      PublishedApi.of(List.of(Port.class));

  private static final List<Class<?>> FACADE =
      List.of(Facade.class, Facade.Internal.class, Facade.Internal.Nested.class);
  private static final String BASELINE =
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
  private static final String ABSTRACT_METHOD_LINE =
      "  left to write: void demanded(java.lang.String)\n";

  @Test
  void memberAddedPulledUpOrGivenADefault_isCompatible() {
    assertThat(ApiBaseline.parse(BASELINE + ABSTRACT_METHOD_LINE).incompatibilities(CURRENT))
        .isEmpty();
  }

  @Test
  void removedMember_isReported() {
    ApiBaseline baseline =
        ApiBaseline.parse(BASELINE + ABSTRACT_METHOD_LINE + "  int lost(long)\n");

    assertThat(baseline.incompatibilities(CURRENT))
        .singleElement()
        .asString()
        .startsWith(PORT + " lacks \"int lost(long)\"")
        .contains("restore it");
  }

  @Test
  void newInternalElements_areNotRecorded() {
    ApiBaseline merged = ApiBaseline.parse("").mergedWith(PublishedApi.withoutInternalApi(FACADE));

    assertThat(merged.types()).containsOnlyKeys(Facade.class.getName());
    assertThat(merged.text()).contains("published()").doesNotContain("internal()");
    assertThat(merged.incompatibilities(PublishedApi.of(FACADE))).isEmpty();
  }

  @Test
  void recordedInternalElements_stayRecordedAndRequired() {
    ApiBaseline recorded = new ApiBaseline(PublishedApi.of(FACADE));
    var withoutInternal = PublishedApi.withoutInternalApi(FACADE);

    assertThat(recorded.mergedWith(withoutInternal)).isEqualTo(recorded);
    assertThat(recorded.incompatibilities(withoutInternal)).hasSize(3);
  }

  @Test
  void removedType_isReported() {
    ApiBaseline baseline = ApiBaseline.parse("dev.pleach.Lost\n  class\n  new()\n");

    assertThat(baseline.incompatibilities(CURRENT))
        .singleElement()
        .asString()
        .startsWith("dev.pleach.Lost was removed");
  }

  @Test
  void newAbstractMethod_isReported() {
    assertThat(ApiBaseline.parse(BASELINE).incompatibilities(CURRENT))
        .singleElement()
        .asString()
        .startsWith(PORT + " requires \"void demanded(java.lang.String)\"")
        .contains("give it a default implementation");
  }

  @Test
  void newAbstractMethod_inNonExtensibleType_isCompatible() {
    ApiBaseline baseline = ApiBaseline.parse(BASELINE.replace("  open\n", ""));

    assertThat(baseline.incompatibilities(CURRENT)).isEmpty();
  }

  @Test
  void mergedWith_containsEarlierAndCurrentApi() {
    ApiBaseline earlier =
        ApiBaseline.parse(BASELINE + "  int lost(long)\ndev.pleach.Lost\n  class\n");

    ApiBaseline merged = earlier.mergedWith(CURRENT);

    assertThat(merged.types()).containsKey("dev.pleach.Lost");
    assertThat(merged.types().get(PORT))
        .contains("int lost(long)", "void given()")
        .doesNotContain("left to write: void given()");
    assertThat(ApiBaseline.parse(merged.text())).isEqualTo(merged);
  }
}
