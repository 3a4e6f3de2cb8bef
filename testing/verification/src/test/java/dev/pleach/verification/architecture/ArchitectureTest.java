package dev.pleach.verification.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.pleach.verification.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the production classes satisfy the architecture rules. */
@Tag("long")
class ArchitectureTest {
  /** Matches the build tools and the relocated classes of RE2/J. */
  private static final Pattern EXCLUDED_CLASSES = Pattern.compile(".*/dev/pleach/(build|re2j)/.*");

  private static JavaClasses product;

  @BeforeAll
  static void importProductionClasses() {
    product =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.matches(EXCLUDED_CLASSES))
            .importPackages("dev.pleach");
  }

  static Stream<ArchRule> rules() {
    ArchitectureRules rules = ArchitectureRules.below("dev.pleach");
    return Stream.of(
        rules.moduleDependencies(),
        rules.coreIsPure(),
        rules.coreReadsNoClock(),
        rules.enginesUseNoRealTime(),
        rules.crdtDoesNotUseSyncOrLibraries(),
        rules.portsUseNoLibrary(),
        rules.portsContainNoBehaviour(),
        rules.onlyAdaptersUsePortSupport(),
        rules.adaptersAreIndependent(),
        rules.adaptersHaveMinimalApi(),
        rules.signaturesExposeNoLibrary(),
        rules.testkitExposesOnlyTestLibraries(),
        rules.apiNamesNoInternalType(),
        rules.modulesFormNoCycle(),
        rules.packagesFormNoCycle(),
        rules.internalStaysInside(),
        rules.publicClassesAreFinalOrAbstract(),
        rules.noMutablePublicOrStaticFields(),
        rules.noStaticMutableTypes(),
        rules.noLateCallbacks(),
        rules.deletionsNeedAPermit(),
        rules.noPolymorphicDeserialisation(),
        rules.noTestLibraryInTheProduct(),
        rules.renamesAndDeletionsAreRetried(),
        rules.stagesAreNotDiscarded());
  }

  @ParameterizedTest
  @MethodSource("rules")
  void productionClasses_satisfyRule(ArchRule rule) {
    rule.check(product);
  }

  /** A renamed member would otherwise escape the rule. */
  @Test
  void deletionGates_nameExistingMembers() {
    assertThat(
            product.stream()
                .flatMap(type -> type.getMembers().stream())
                .map(member -> member.getOwner().getSimpleName() + "." + member.getName())
                .filter(DeletionGates.USERS::containsKey))
        .containsAll(DeletionGates.USERS.keySet());
  }

  @Test
  void importedClasses_includeTheModules() {
    assertThat(product.stream().map(type -> type.getPackageName()).distinct())
        .contains("dev.pleach.dag", "dev.pleach.port");
  }

  @Test
  @Tag("extended")
  void testClasses_doNotSleep() {
    List<Path> tests =
        Repository.modules().stream()
            .map(module -> module.resolve("target/test-classes"))
            .filter(Files::isDirectory)
            .toList();
    JavaClasses testClasses =
        new ClassFileImporter()
            .withImportOption(location -> !location.contains("/architecture/broken/"))
            .importPaths(tests);

    ArchitectureRules.below("dev.pleach").testsDoNotSleep().check(testClasses);
  }
}
