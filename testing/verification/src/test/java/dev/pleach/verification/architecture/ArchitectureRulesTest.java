package dev.pleach.verification.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.EvaluationResult;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that each architecture rule fails for a fixture that violates it, and that the message
 * names the violating class.
 */
@Tag("long")
class ArchitectureRulesTest {
  private static final String BROKEN = "dev.pleach.verification.architecture.broken.";

  static Stream<Arguments> rulesAndViolators() {
    return Stream.of(
        broken("moduledependency", ArchitectureRules::moduleDependencies, "UsesDataType"),
        broken("pure", ArchitectureRules::coreIsPure, "ReadsFile"),
        broken("clock", ArchitectureRules::coreReadsNoClock, "ReadsTheClock"),
        broken("timer", ArchitectureRules::enginesUseNoRealTime, "UsesStaticTimer"),
        broken("timer", ArchitectureRules::enginesUseNoRealTime, "RefersToTheClock"),
        broken(
            "crdtdependency", ArchitectureRules::crdtDoesNotUseSyncOrLibraries, "UsesSyncProtocol"),
        broken("portlibrary", ArchitectureRules::portsUseNoLibrary, "PortWithGuavaType"),
        broken("portbehaviour", ArchitectureRules::portsContainNoBehaviour, "PortWithBehaviour"),
        broken("portsupport", ArchitectureRules::onlyAdaptersUsePortSupport, "OwnsThreads"),
        broken("adapters", ArchitectureRules::adaptersAreIndependent, "DependsOnRocks"),
        broken("adapterexports", ArchitectureRules::adaptersHaveMinimalApi, "Second"),
        broken("adapterexports", ArchitectureRules::adaptersHaveMinimalApi, "RocksProvider"),
        broken("signatures", ArchitectureRules::signaturesExposeNoLibrary, "ExposesGuava.names"),
        broken(
            "signatures",
            ArchitectureRules::signaturesExposeNoLibrary,
            "ExposesGuavaInside$Inner.names"),
        broken(
            "testkitsignatures",
            ArchitectureRules::testkitExposesOnlyTestLibraries,
            "ExposesMockito"),
        broken("modulecycle", ArchitectureRules::modulesFormNoCycle, "Database"),
        broken("packagecycle", ArchitectureRules::packagesFormNoCycle, "Step"),
        broken("internalcycle", ArchitectureRules::packagesFormNoCycle, "Planner"),
        broken("cycleviainternal", ArchitectureRules::packagesFormNoCycle, "Cache"),
        broken("internal", ArchitectureRules::internalStaysInside, "UsesForeignInternals"),
        broken(
            "internal", ArchitectureRules::apiNamesNoInternalType, "UsesForeignInternals.secret"),
        broken("open", ArchitectureRules::publicClassesAreFinalOrAbstract, "Extendable"),
        broken("openstate", ArchitectureRules::noMutablePublicOrStaticFields, "HasStaticCounter"),
        broken("staticmutable", ArchitectureRules::noStaticMutableTypes, "HasStaticMap"),
        broken("latecallback", ArchitectureRules::noLateCallbacks, "HasCallbackSetter.listener"),
        broken("deletion", ArchitectureRules::deletionsNeedAPermit, "DeletesAfterAStatus"),
        broken("deserialise", ArchitectureRules::noPolymorphicDeserialisation, "ReadsObjects"),
        broken("testlibrary", ArchitectureRules::noTestLibraryInTheProduct, "UsesMockito"),
        broken("stage", ArchitectureRules::stagesAreNotDiscarded, "DiscardsStages.inTheMiddle"),
        broken(
            "stage", ArchitectureRules::stagesAreNotDiscarded, "DiscardsStages.atTheEndOfABlock"),
        broken("stage", ArchitectureRules::stagesAreNotDiscarded, "DiscardsStages.asStatement"),
        broken("files", ArchitectureRules::renamesAndDeletionsAreRetried, "ChangesFiles.moves"),
        broken("files", ArchitectureRules::renamesAndDeletionsAreRetried, "ChangesFiles.deletes"),
        broken(
            "files",
            ArchitectureRules::renamesAndDeletionsAreRetried,
            "ChangesFiles.refersToDeletion"),
        broken(
            "files", ArchitectureRules::renamesAndDeletionsAreRetried, "ChangesFiles.renamesFile"),
        broken(
            "files", ArchitectureRules::renamesAndDeletionsAreRetried, "ChangesFiles.removesFile"),
        broken("sleeps", ArchitectureRules::testsDoNotSleep, "CallsThreadSleep"),
        broken("sleeps", ArchitectureRules::testsDoNotSleep, "SleepsInOtherWays.callsTimeUnit"),
        broken("sleeps", ArchitectureRules::testsDoNotSleep, "SleepsInOtherWays.callsLockSupport"),
        broken("sleeps", ArchitectureRules::testsDoNotSleep, "SleepsInOtherWays.callsPause"),
        broken("sleeps", ArchitectureRules::testsDoNotSleep, "SleepsInOtherWays.refersToPause"));
  }

  private static Arguments broken(
      String fixture, Function<ArchitectureRules, ArchRule> rule, String violator) {
    return arguments(fixture, rule, violator);
  }

  @ParameterizedTest(name = "{0} names {2}")
  @MethodSource("rulesAndViolators")
  void rule_violatingFixture_failsAndNamesTheViolator(
      String fixture, Function<ArchitectureRules, ArchRule> rule, String violator) {
    EvaluationResult result = evaluate(fixture, rule);

    assertThat(result.hasViolation()).isTrue();
    assertThat(result.getFailureReport().toString()).contains(violator);
  }

  @Test
  void signatureRule_packagePrivateClass_mayExposeALibrary() {
    EvaluationResult result = evaluate("signatures", ArchitectureRules::signaturesExposeNoLibrary);

    assertThat(result.getFailureReport().toString()).doesNotContain("HidesGuava");
  }

  @Test
  void anApiPackageAndItsInternalPackagesMayReferToEachOther() {
    EvaluationResult result = evaluate("facadecycle", ArchitectureRules::packagesFormNoCycle);

    assertThat(result.hasViolation()).isFalse();
  }

  private static EvaluationResult evaluate(
      String fixture, Function<ArchitectureRules, ArchRule> rule) {
    JavaClasses classes = new ClassFileImporter().importPackages(BROKEN + fixture);
    assertThat(classes).isNotEmpty();
    return rule.apply(ArchitectureRules.below(BROKEN + fixture)).evaluate(classes);
  }
}
