package dev.pleach.verification.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import com.tngtech.archunit.library.cycle_detection.rules.CycleArchCondition;
import com.tngtech.archunit.library.dependencies.Slice;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.Slices;
import dev.pleach.dag.InternalApi;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Defines the module boundaries as ArchUnit rules over compiled classes. Maven and the module
 * descriptors control which classes are visible. These rules restrict the use of the visible
 * classes.
 *
 * <p>The root package is a parameter, so that the same rules can check both the product and small
 * fixtures that violate the rules.
 */
final class ArchitectureRules {
  private static final String[] CORE_LIBRARIES = {
    "com.google.common..",
    "com.fasterxml.jackson.annotation",
    "com.fasterxml.jackson.core..",
    "com.fasterxml.jackson.dataformat.cbor..",
    "org.bouncycastle..",
  };

  private static final Pattern RENAME_OR_DELETION =
      Pattern.compile(
          "java\\.(nio\\.file\\.Files\\.(move|delete|deleteIfExists)|io\\.File\\.(renameTo|delete))\\(");

  private final String root;

  private ArchitectureRules(String root) {
    this.root = root;
  }

  static ArchitectureRules below(String rootPackage) {
    return new ArchitectureRules(rootPackage);
  }

  /**
   * Rule 1: a module uses only its allowed dependencies. Each entry is one row of the module table.
   */
  ArchRule moduleDependencies() {
    Map<String, String[]> mayUse = new LinkedHashMap<>();
    mayUse.put("dag", new String[] {});
    mayUse.put("crdt", new String[] {"dag"});
    mayUse.put("port", new String[] {"dag"});
    mayUse.put("transport", new String[] {"dag", "port"});
    mayUse.put("adapter", new String[] {"dag", "port", "transport"});
    mayUse.put("testkit", new String[] {"dag", "crdt", "port"});
    mayUse.put("mvds", new String[] {"dag", "port"});
    mayUse.put("replica", new String[] {"dag", "crdt", "port"});
    mayUse.put("docdb", new String[] {"dag", "crdt", "port", "replica"});
    mayUse.put("files", new String[] {"dag", "crdt", "docdb"});
    mayUse.put("inspector", new String[] {"dag", "crdt", "port", "replica", "docdb", "files"});
    mayUse.put("starter", new String[] {"dag", "port", "adapter", "docdb"});
    mayUse.put("simulator", new String[] {"dag", "crdt", "port", "replica"});
    mayUse.put("test", new String[] {"dag", "port", "replica", "docdb", "simulator"});
    mayUse.put(
        "node",
        new String[] {
          "dag", "crdt", "port", "adapter", "replica", "docdb", "files", "inspector", "simulator"
        });
    var rule = layeredArchitecture().consideringOnlyDependenciesInLayers();
    for (String layer : mayUse.keySet()) {
      rule = rule.optionalLayer(layer).definedBy(in(layer));
    }
    for (Map.Entry<String, String[]> row : mayUse.entrySet()) {
      rule =
          row.getValue().length == 0
              ? rule.whereLayer(row.getKey()).mayNotAccessAnyLayer()
              : rule.whereLayer(row.getKey()).mayOnlyAccessLayers(row.getValue());
    }
    return rule.as("1. modules use only their allowed dependencies");
  }

  /** Rule 2: the core only computes, and uses no files, clocks or randomness. */
  ArchRule coreIsPure() {
    return classes()
        .that()
        .resideInAnyPackage(in("dag"), in("crdt"))
        .should()
        .onlyDependOnClassesThat(
            PureJdk.allowed()
                .or(resideInAnyPackage(in("dag"), in("crdt")))
                .or(resideInAnyPackage(CORE_LIBRARIES)))
        .as("2. dag and crdt use no files, sockets, threads, locks, clocks or randomness");
  }

  /** Rule 2, part 2: the core does not call the impure methods of otherwise allowed classes. */
  ArchRule coreReadsNoClock() {
    return noClasses()
        .that()
        .resideInAnyPackage(in("dag"), in("crdt"))
        .should()
        .callMethodWhere(PureJdk.impureCall())
        .as("2. dag and crdt call no methods that read a clock, randomness or the environment");
  }

  /**
   * Rule 2, part 3: the engines take time and threads from ports. Only the classes that supply the
   * default ports are exempt.
   */
  ArchRule enginesUseNoRealTime() {
    return noClasses()
        .that()
        .resideInAnyPackage(in("replica"), in("docdb"), in("mvds"))
        .and()
        .haveNameNotMatching(RealTime.DEFAULT_PORT_SUPPLIERS)
        .should()
        .accessTargetWhere(RealTime.access())
        .as("2. replica, docdb and mvds use no real clock, timer or thread");
  }

  /** Rule 3: CRDTs may use values and graph traversal, but not the sync protocol. */
  ArchRule crdtDoesNotUseSyncOrLibraries() {
    return noClasses()
        .that()
        .resideInAPackage(in("crdt"))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(in("dag.sync"), "com.fasterxml.jackson..", "org.bouncycastle.."))
        .as("3. crdt uses neither dag.sync nor the codec and signature libraries");
  }

  /** Rule 3, part 2: a port uses only Pleach types and JDK types. {@code Stages} also logs. */
  ArchRule portsUseNoLibrary() {
    return classes()
        .that()
        .resideInAPackage(in("port"))
        .and(describe("are not Stages", type -> !isStages(type)))
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(in("port"), in("dag"), "java..", "org.jspecify.."))
        .as("3. ports use only dag values and the JDK");
  }

  /**
   * Rule 3, part 3: ports contain only interfaces, records, enums and exceptions, and no behaviour.
   */
  ArchRule portsContainNoBehaviour() {
    return classes()
        .that()
        .resideInAPackage(in("port"))
        .and()
        .resideOutsideOfPackage(in("port.support"))
        .and()
        .arePublic()
        .and()
        .areTopLevelClasses()
        .should()
        .beInterfaces()
        .orShould()
        .beRecords()
        .orShould()
        .beEnums()
        .orShould()
        .beAssignableTo(Throwable.class)
        .as("3. ports contain only interfaces, records, enums and exceptions");
  }

  /**
   * Rule 3, part 4: {@code port.support} owns threads and receives untrusted input, so only
   * adapters, the transport base and the signalling server may use the package. Some classes do
   * neither and are exempt: the backports, and {@code RetryingFiles} and {@code Stages}, which
   * rules 10 and 11 require.
   */
  ArchRule onlyAdaptersUsePortSupport() {
    return noClasses()
        .that()
        .resideOutsideOfPackages(
            in("adapter"), in("transport"), in("node.signal"), in("port.support"))
        .should()
        .dependOnClassesThat(
            resideInAPackage(in("port.support"))
                .and(describe("are not backports", type -> !type.getName().endsWith("Backports")))
                .and(describe("are not RetryingFiles", type -> !isRetryingFiles(type)))
                .and(describe("are not Stages", type -> !isStages(type))))
        .as("3. only adapters, the transport base and the signalling server use port.support");
  }

  /** Rule 4: an adapter uses ports and values, but never another adapter. */
  ArchRule adaptersAreIndependent() {
    return slices()
        .matching(root + ".adapter.(*)..")
        .should()
        .notDependOnEachOther()
        .as("4. no adapter depends on another adapter")
        .allowEmptyShould(true);
  }

  /**
   * Rule 4, part 2: an adapter has a minimal public API. The in-memory module is exempt, because
   * the module has one adapter for each port.
   */
  ArchRule adaptersHaveMinimalApi() {
    return classes()
        .that()
        .resideInAPackage(in("adapter"))
        .and()
        .resideOutsideOfPackages(in("adapter.inmem"), "..internal..")
        .should(new AdapterApiCondition())
        .as("4. an adapter exposes one factory, its options record and one provider")
        .allowEmptyShould(true);
  }

  /** Rule 5: public signatures name no library types. Only the test kit may expose JUnit. */
  ArchRule signaturesExposeNoLibrary() {
    return classes()
        .that(isVisible())
        .and()
        .resideInAnyPackage(
            in("dag"),
            in("crdt"),
            in("port"),
            in("mvds"),
            in("transport"),
            in("replica"),
            in("docdb"),
            in("files"),
            in("simulator"))
        .should(new SignatureTypesCondition(resideInAnyPackage("java..", root + "..")))
        .as("5. public signatures name only JDK types and Pleach types");
  }

  /** Rule 5, part 2: signatures of the test kit may also name JUnit and jqwik types. */
  ArchRule testkitExposesOnlyTestLibraries() {
    return classes()
        .that(isVisible())
        .and()
        .resideInAnyPackage(in("testkit"), in("test"))
        .should(
            new SignatureTypesCondition(
                resideInAnyPackage("java..", root + "..", "org.junit..", "net.jqwik..")))
        .as("5. the test kit exposes no library other than JUnit and jqwik")
        .allowEmptyShould(true);
  }

  /**
   * Rule 5, part 3: the signatures of the API name no internal type. The compiler checks this only
   * for modules with a descriptor, and ignores {@code InternalApi}.
   */
  ArchRule apiNamesNoInternalType() {
    DescribedPredicate<JavaClass> isApi =
        describe("are API", type -> !type.getPackageName().startsWith(root + ".") || isApi(type));
    return classes()
        .that(isVisible())
        .and(isApi)
        .and()
        .resideOutsideOfPackage(in("transport.noise"))
        .should(
            new SignatureTypesCondition(
                isApi, member -> !member.isAnnotatedWith(InternalApi.class)))
        .as("5. the signatures of the API name only types of the API");
  }

  private boolean isApi(JavaClass type) {
    return !(type.getPackageName().substring(root.length()) + ".").contains(".internal.")
        && !type.isAnnotatedWith(InternalApi.class)
        && type.getEnclosingClass().map(this::isApi).orElse(true);
  }

  /** Rule 6: modules form no cycle. */
  ArchRule modulesFormNoCycle() {
    return slices()
        .matching(root + ".(*)..")
        .should()
        .beFreeOfCycles()
        .as("6. no cycle between modules");
  }

  /**
   * Rule 6, part 2: packages form no cycle, whether they are internal or not. The only exception is
   * that an API package and its own internal packages may refer to each other.
   */
  ArchRule packagesFormNoCycle() {
    return new PackageSlices(root).areFreeOfCycles().as("6. no cycle between packages");
  }

  /**
   * Rule 6, part 3: an internal package is used only within its own module, unless it is shared.
   */
  ArchRule internalStaysInside() {
    return classes()
        .that()
        .resideInAPackage(root + ".(*)..internal..")
        .should(new SameModuleUseCondition(root))
        .as("6. internal packages are used from their own module only")
        .allowEmptyShould(true);
  }

  /**
   * Rule 7: only abstract classes and exceptions, which are designed for extension, can be
   * extended.
   */
  ArchRule publicClassesAreFinalOrAbstract() {
    return classes()
        .that()
        .arePublic()
        .and()
        .areNotInterfaces()
        .and()
        .areNotEnums()
        .and()
        .areNotRecords()
        .and()
        .areNotAssignableTo(Throwable.class)
        .should()
        .haveModifier(JavaModifier.FINAL)
        .orShould()
        .haveModifier(JavaModifier.ABSTRACT)
        .as("7. a public class is final or abstract");
  }

  /** Rule 7, part 2: mutable state is stored only in non-public instance fields. */
  ArchRule noMutablePublicOrStaticFields() {
    return fields()
        .that()
        .areStatic()
        .or()
        .arePublic()
        .should()
        .beFinal()
        .as("7. public fields and static fields are final");
  }

  /**
   * Rule 7, part 3: no static field has a mutable type, because such a field is a global variable
   * even if the field is final.
   */
  ArchRule noStaticMutableTypes() {
    return fields()
        .that()
        .areStatic()
        .should()
        .notHaveRawType(
            resideInAPackage("java.util.concurrent.atomic")
                .or(assignableTo(java.util.concurrent.ConcurrentMap.class))
                .or(assignableTo(java.util.AbstractMap.class))
                .or(assignableTo(java.util.AbstractCollection.class)))
        .as("7. no static counters, maps or lists");
  }

  /** Rule 7, part 4: a component of the engine receives its callbacks in its constructor. */
  ArchRule noLateCallbacks() {
    return fields()
        .that(describe("contain a callback", LateCallbacks::mustBeFinal))
        .and()
        .areDeclaredInClassesThat()
        .resideInAnyPackage(in("replica"), in("docdb"))
        .should()
        .beFinal()
        .as("7. no callback is set after construction");
  }

  /** Rule 7, part 5: only the {@link DeletionGates} delete documents and attachments. */
  ArchRule deletionsNeedAPermit() {
    return noClasses()
        .that()
        .resideInAnyPackage(in("replica"), in("docdb"), in("inspector"), in("node"), in("browser"))
        .should()
        .accessTargetWhere(DeletionGates.isForbidden())
        .as("7. only the deletion gates delete documents and attachments");
  }

  /** Rule 8: untrusted input never determines which class is instantiated. */
  ArchRule noPolymorphicDeserialisation() {
    return noClasses()
        .should()
        .dependOnClassesThat(
            assignableTo(java.io.ObjectInputStream.class)
                .or(
                    DescribedPredicate.<JavaClass>describe(
                        "Jackson's polymorphic typing",
                        type ->
                            Set.of(
                                    "com.fasterxml.jackson.annotation.JsonTypeInfo",
                                    "com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator",
                                    "com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator")
                                .contains(type.getName()))))
        .as("8. no Java serialisation, no polymorphic typing");
  }

  /** Rule 8, part 2: only the two libraries for tests may use test frameworks. */
  ArchRule noTestLibraryInTheProduct() {
    return noClasses()
        .that()
        .resideOutsideOfPackages(in("testkit"), in("test"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "org.mockito..", "net.jqwik..", "org.junit..", "org.assertj..", "com.tngtech..")
        .as("8. no test library on a main class path");
  }

  /**
   * Rule 8, part 3: a test waits for an event, not for a fixed time. This rule checks the test
   * classes.
   */
  ArchRule testsDoNotSleep() {
    return noClasses().should().accessTargetWhere(Sleeps.forbiddenAccess()).as("8. no test sleeps");
  }

  /**
   * Rule 9: Windows refuses to rename or delete a file that another program has open, so only the
   * class that repeats these operations calls the JDK.
   */
  ArchRule renamesAndDeletionsAreRetried() {
    return noClasses()
        .that(describe("are not RetryingFiles", type -> !isRetryingFiles(type)))
        .should()
        .accessTargetWhere(
            describe(
                "the target renames or deletes a file",
                access -> RENAME_OR_DELETION.matcher(access.getTarget().getFullName()).lookingAt()))
        .as("9. only RetryingFiles renames and deletes files");
  }

  /**
   * Rule 10: a stage for which nobody waits is passed to {@code Stages}, which logs its failure.
   * The backports and the testkit are exempt, because they run without SLF4J.
   */
  ArchRule stagesAreNotDiscarded() {
    return classes()
        .that(describe("are not Stages", (JavaClass type) -> !isStages(type)))
        .and(describe("are not backports", type -> !type.getName().endsWith("Backports")))
        .and()
        .resideOutsideOfPackage(in("testkit"))
        .should(new DiscardedStages())
        .as("10. an ignored stage is passed to Stages");
  }

  private boolean isStages(JavaClass type) {
    return type.getName().equals(root + ".port.support.internal.Stages");
  }

  private boolean isRetryingFiles(JavaClass type) {
    return type.getName().equals(root + ".port.support.internal.RetryingFiles");
  }

  private String in(String module) {
    return root + "." + module + "..";
  }

  /** Matches a class if the class and all enclosing classes are public or protected. */
  private static DescribedPredicate<JavaClass> isVisible() {
    return describe("are visible outside their package", ArchitectureRules::visible);
  }

  private static boolean visible(JavaClass type) {
    boolean isAccessible =
        type.getModifiers().contains(JavaModifier.PUBLIC)
            || type.getModifiers().contains(JavaModifier.PROTECTED);
    return isAccessible && type.getEnclosingClass().map(ArchitectureRules::visible).orElse(true);
  }

  /**
   * Makes one slice of each package below a root package. A package {@code x.internal} belongs to
   * the slice of {@code x}, because its types are the operations of {@code x} for other modules.
   */
  private record PackageSlices(String root) implements SliceAssignment {
    ArchRule areFreeOfCycles() {
      return ArchRuleDefinition.all(Slices.assignedFrom(this))
          .should(
              CycleArchCondition.<Slice>builder()
                  .retrieveClassesBy(slice -> slice)
                  .retrieveDescriptionBy(Slice::getDescription)
                  .retrieveOutgoingDependenciesBy(Slice::getDependenciesFromSelf)
                  .onlyConsiderDependencies(dependency -> !isOnOwnApi(dependency))
                  .build());
    }

    /**
     * Returns true if an internal package uses the API package that contains the internal package.
     */
    private static boolean isOnOwnApi(Dependency dependency) {
      return (dependency.getOriginClass().getPackageName() + ".")
          .startsWith(apiPackage(dependency.getTargetClass()) + ".internal.");
    }

    private static String apiPackage(JavaClass type) {
      return type.getPackageName().replaceFirst("\\.internal$", "");
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      String name = apiPackage(type);
      return name.startsWith(root + ".")
          ? SliceIdentifier.of(name.substring(root.length() + 1))
          : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "packages below " + root;
    }
  }
}
