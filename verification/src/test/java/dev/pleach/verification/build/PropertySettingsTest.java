package dev.pleach.verification.build;

import static dev.pleach.build.PropertySettings.scaledTries;
import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AfterProperty;

/** Tests the scaling of the number of tries in property tests. */
@PropertyDefaults(tries = 300)
class PropertySettingsTest {
  private static final int PERCENT = Integer.getInteger("pleach.test.triesPercent", 100);

  private int tries;

  @Property
  void scaledTries_allTries_returnsTheDeclaredNumber(@ForAll @IntRange(min = 1) int declared) {
    tries++;
    assertThat(scaledTries(declared, 100)).isEqualTo(declared);
  }

  @Example
  void scaledTries_aTenth_keepsAtLeastFiveTries() {
    assertThat(scaledTries(5000, 10)).isEqualTo(500);
    assertThat(scaledTries(25, 10)).isEqualTo(5);
    assertThat(scaledTries(2, 10)).isEqualTo(2);
  }

  /** Proves that jqwik loads the hook, and that the hook sees the defaults of the class. */
  @AfterProperty
  void assertThatTheTriesWereScaled() {
    if (tries > 0) {
      assertThat(tries).isEqualTo(scaledTries(300, PERCENT));
    }
  }
}
