package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pleach.verification.Repository;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the package diagrams in docs/reference/packages.md match the compiled classes. */
@Tag("long")
class PackageDiagramTest {
  private static final String BEGIN = "<!-- made by PackageDiagramTest -->\n";
  private static final String END = "<!-- end -->\n";

  /**
   * The modules that have a diagram. The other modules consist of one package, or of a few packages
   * that the module table lists.
   */
  private static final Map<String, String> MODULES = new LinkedHashMap<>();

  static {
    MODULES.put("dag-core", "dev.pleach.dag");
    MODULES.put("crdt", "dev.pleach.crdt");
    MODULES.put("replica", "dev.pleach.replica");
    MODULES.put("docdb", "dev.pleach.docdb");
    MODULES.put("adapters-libp2p", "dev.pleach.adapter.libp2p");
    MODULES.put("adapters-webrtc", "dev.pleach.adapter.webrtc");
    MODULES.put("node", "dev.pleach.node");
  }

  @Test
  void packageDiagrams_matchTheCompiledClasses() {
    StringBuilder diagrams = new StringBuilder();
    MODULES.forEach(
        (module, root) -> {
          Path classes = Repository.root().resolve(module).resolve("target/classes");
          PackageGraph graph = PackageGraph.below(root, read(classes));
          assertThat(graph.nodesInCycles()).as("cycles in " + module).isEmpty();
          diagrams.append("\n**").append(module).append("**\n\n").append(graph.toMermaid());
        });
    DocPage page = new DocPage("docs/reference/packages.md");
    String text = page.text();
    int from = text.indexOf(BEGIN) + BEGIN.length();
    assertThat(text).contains(BEGIN, END);
    page.assertOrUpdate(
        text.substring(0, from) + diagrams + "\n" + text.substring(text.indexOf(END)));
  }

  @Test
  void packageCycle_isDetected() {
    String root = "dev.pleach.verification.architecture.broken.packagecycle.dag";
    Path classes =
        Repository.root()
            .resolve("testing/verification/target/test-classes")
            .resolve(root.replace('.', '/'));

    PackageGraph graph = PackageGraph.below(root, read(classes));

    assertThat(graph.nodesInCycles()).containsExactly("dag", "walk");
  }

  /** Imports only the given classes. Resolving their dependencies would take most of the time. */
  private static JavaClasses read(Path classes) {
    return ArchConfiguration.withThreadLocalScope(
        (ArchConfiguration configuration) -> {
          configuration.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter().importPath(classes);
        });
  }
}
