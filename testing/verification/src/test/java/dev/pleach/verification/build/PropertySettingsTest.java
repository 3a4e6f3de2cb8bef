package dev.pleach.verification.build;

import static dev.pleach.build.PropertySettings.isInPackages;
import static dev.pleach.build.PropertySettings.scaledTries;
import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Tests the number of tries and the seed of property tests. */
@PropertyDefaults(tries = 300)
class PropertySettingsTest {
  private static final int PERCENT = Integer.getInteger("pleach.test.triesPercent", 100);

  private int tries;

  @Property
  @AddLifecycleHook(SeedCheck.class)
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

  @Property(seed = "77")
  @AddLifecycleHook(SeedCheck.class)
  void scaledTries_aTenth_staysWithinTheDeclaredNumber(@ForAll @IntRange(min = 1) int declared) {
    assertThat(scaledTries(declared, 10)).isBetween(1, declared);
  }

  @Example
  void isInPackages_listOfPackages_matchesOnlyWholeNames() {
    assertThat(isInPackages(String.class, "java.util,java.lang")).isTrue();
    assertThat(isInPackages(String.class, "java")).isTrue();
    assertThat(isInPackages(String.class, "java.la")).isFalse();
    assertThat(isInPackages(String.class, "")).isFalse();
  }

  /** Asserts that a property ran with its declared seed, or else with the configured seed. */
  static final class SeedCheck implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(
        PropertyLifecycleContext context, PropertyExecutor property) {
      String declared = context.targetMethod().getAnnotation(Property.class).seed();
      String expected = declared.isEmpty() ? System.getProperty("pleach.test.seed") : declared;
      PropertyExecutionResult result = property.execute();
      if (expected != null) {
        assertThat(result.seed()).contains(expected);
      }
      return result;
    }
  }

  /** Proves that jqwik loads the hook, and that the hook sees the defaults of the class. */
  @AfterProperty
  void assertThatTheTriesWereScaled() {
    if (tries > 0) {
      assertThat(tries).isEqualTo(scaledTries(300, PERCENT));
    }
  }
}
