package dev.pleach.verification.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.EvaluationResult;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that each architecture rule fails for a fixture that violates it, and that the message
 * names the violating class.
 */
class HouseRulesTest {
  private static final String BROKEN = "dev.pleach.verification.architecture.broken.";

  static Stream<Arguments> rulesAndCulprits() {
    return Stream.of(
        broken("arrows", HouseRules::arrows, "UsesDataType"),
        broken("pure", HouseRules::coreIsPure, "ReadsFile"),
        broken("clock", HouseRules::coreAsksNoClock, "AsksTheClock"),
        broken("crdtsees", HouseRules::crdtKnowsValuesAndWalks, "TalksToPeers"),
        broken("portlibrary", HouseRules::portsNameNoLibrary, "NamesGuava"),
        broken("portbehaviour", HouseRules::portsHoldNoBehaviour, "PortWithBehaviour"),
        broken("portsupport", HouseRules::onlyTheOuterWallUsesItsSupport, "OwnsThreads"),
        broken("adapters", HouseRules::adaptersKnowNobody, "KnowsRocks"),
        broken("showslittle", HouseRules::adaptersShowLittle, "Second"),
        broken("showslittle", HouseRules::adaptersShowLittle, "RocksProvider"),
        broken("signatures", HouseRules::signaturesNameNoLibrary, "ShowsGuava.names"),
        broken("signatures", HouseRules::signaturesNameNoLibrary, "ShowsGuavaInside$Inner.names"),
        broken("testkitsignatures", HouseRules::testkitNamesTestLibraries, "ShowsMockito"),
        broken("modulecycle", HouseRules::modulesFormNoCycle, "Database"),
        broken("packagecycle", HouseRules::packagesFormNoCycle, "Step"),
        broken("internalcycle", HouseRules::packagesFormNoCycle, "Planner"),
        broken("cycleviainternal", HouseRules::packagesFormNoCycle, "Cache"),
        broken("internal", HouseRules::internalStaysInside, "UsesForeignInternals"),
        broken("open", HouseRules::publicClassesAreClosed, "Extendable"),
        broken("openstate", HouseRules::noOpenState, "HasStaticCounter"),
        broken("staticmutable", HouseRules::noStaticMutableTypes, "HasStaticMap"),
        broken("deserialise", HouseRules::noOpenDeserialisation, "ReadsObjects"),
        broken("testlibrary", HouseRules::noTestLibraryInTheProduct, "UsesMockito"),
        broken("sleeps", HouseRules::testsDoNotSleep, "CallsThreadSleep"),
        broken("sleeps", HouseRules::testsDoNotSleep, "SleepsInOtherWays.callsTimeUnit"),
        broken("sleeps", HouseRules::testsDoNotSleep, "SleepsInOtherWays.callsLockSupport"),
        broken("sleeps", HouseRules::testsDoNotSleep, "SleepsInOtherWays.callsPause"),
        broken("sleeps", HouseRules::testsDoNotSleep, "SleepsInOtherWays.refersToPause"));
  }

  private static Arguments broken(
      String fixture, Function<HouseRules, ArchRule> rule, String culprit) {
    return arguments(fixture, rule, culprit);
  }

  @ParameterizedTest(name = "{0} names {2}")
  @MethodSource("rulesAndCulprits")
  void aRuleFailsForItsFixtureAndNamesTheCulprit(
      String fixture, Function<HouseRules, ArchRule> rule, String culprit) {
    EvaluationResult result = evaluate(fixture, rule);

    assertThat(result.hasViolation()).isTrue();
    assertThat(result.getFailureReport().toString()).contains(culprit);
  }

  @Test
  void aClassThatNobodyOutsideCanNameMayShowALibrary() {
    EvaluationResult result = evaluate("signatures", HouseRules::signaturesNameNoLibrary);

    assertThat(result.getFailureReport().toString()).doesNotContain("HidesGuava");
  }

  @Test
  void anApiPackageAndItsInternalPackagesMayReferToEachOther() {
    EvaluationResult result = evaluate("doorcycle", HouseRules::packagesFormNoCycle);

    assertThat(result.hasViolation()).isFalse();
  }

  private static EvaluationResult evaluate(String fixture, Function<HouseRules, ArchRule> rule) {
    JavaClasses classes = new ClassFileImporter().importPackages(BROKEN + fixture);
    assertThat(classes).isNotEmpty();
    return rule.apply(HouseRules.below(BROKEN + fixture)).evaluate(classes);
  }
}
