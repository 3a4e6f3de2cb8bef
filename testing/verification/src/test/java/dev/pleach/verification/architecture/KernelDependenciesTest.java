package dev.pleach.verification.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pleach.verification.Repository;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the kernel of {@code replica} gets no further dependency on the other internal
 * packages. The features and the engine call the kernel, and the kernel notifies them through
 * {@code ReplicaEvents}. No internal package depends on the package {@code upgrade}.
 */
@Tag("long")
class KernelDependenciesTest {
  private static final String INTERNAL = "dev.pleach.replica.internal.";
  private static final String KERNEL = INTERNAL + "kernel.";
  private static final String UPGRADE = INTERNAL + "upgrade.";

  /** A link to a peer also carries the frames of attachments and of subscriptions. */
  private static final List<String> RECORDED =
      List.of(
          "FrameSender -> ChunkExchange",
          "FrameSender -> LinkSubscriptions",
          "LinkContext -> ChunkFetcher",
          "LinkContext -> PartialSyncService",
          "LinkSessionChannel -> SessionChannel",
          "LinkState -> LinkSubscriptions",
          "PeerLink -> ChunkExchange",
          "PeerLink -> ChunkFetcher",
          "PeerLink -> LinkSubscriptions",
          "PeerLink -> PartialSyncService",
          "PeerLinks -> ChunkExchange",
          "PeerLinks -> LinkSubscriptions",
          "PeerNotices -> ChunkExchange",
          "RequestExchange -> ChunkExchange",
          "SubsetAwareMemory -> LinkSubscriptions",
          "UnfilteredLinks -> LinkSubscriptions",
          "UnfilteredLinks -> PartialSyncService");

  @Test
  void kernel_dependsOnlyOnTheRecordedClassesOfFeatures() {
    Set<String> edges = new TreeSet<>();
    for (JavaClass type : replicaClasses()) {
      if (type.getName().startsWith(KERNEL)) {
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          JavaClass target = dependency.getTargetClass().getBaseComponentType();
          if (target.getPackageName().startsWith(INTERNAL)
              && !target.getName().startsWith(KERNEL)) {
            edges.add(topLevelName(type) + " -> " + topLevelName(target));
          }
        }
      }
    }
    assertThat(edges)
        .as("the kernel's dependencies; replace a new one with an event, and delete an ended one")
        .containsExactlyInAnyOrderElementsOf(RECORDED);
  }

  @Test
  void upgradePackage_isUsedOnlyToOpenAReplicaAndToCheckAStore() {
    Set<String> users = new TreeSet<>();
    for (JavaClass type : replicaClasses()) {
      if (!type.getName().startsWith(UPGRADE)) {
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          JavaClass target = dependency.getTargetClass().getBaseComponentType();
          if (target.getName().startsWith(UPGRADE)) {
            users.add(topLevelName(type) + " -> " + topLevelName(target));
          }
        }
      }
    }
    assertThat(users)
        .as("the users of the upgrade package; the engine must know only the current format")
        .containsExactly("Replica -> StoreUpgrade", "StoreCheck -> StoreUpgrade");
  }

  private static String topLevelName(JavaClass type) {
    return type.getName().replaceAll("^.*[.]|[$].*$", "");
  }

  /** Imports only the module. Resolving its dependencies would take most of the time. */
  private static JavaClasses replicaClasses() {
    return ArchConfiguration.withThreadLocalScope(
        (ArchConfiguration configuration) -> {
          configuration.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter()
              .importPath(Repository.module("pleach-replica").resolve("target/classes"));
        });
  }
}
