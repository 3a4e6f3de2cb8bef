package dev.pleach.verification.docs;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the dependency graph of the packages in one module.
 *
 * <p>An internal package may use its own API package, so those dependencies are omitted.
 */
final class PackageGraph {
  private final String root;
  private final Map<String, Set<String>> uses = new TreeMap<>();

  private PackageGraph(String root) {
    this.root = root;
  }

  /** Builds the graph of the packages at and below a root, such as {@code dev.pleach.replica}. */
  static PackageGraph below(String root, Collection<JavaClass> all) {
    Set<JavaClass> moduleClasses =
        all.stream()
            .filter(type -> (type.getPackageName() + ".").startsWith(root + "."))
            .filter(type -> !type.getSimpleName().endsWith("-info"))
            .collect(Collectors.toSet());
    PackageGraph graph = new PackageGraph(root);
    Map<JavaClass, String> names =
        moduleClasses.stream().collect(Collectors.toMap(t -> t, graph::nodeName));
    for (JavaClass type : moduleClasses) {
      String node = names.get(type);
      Set<String> used = graph.uses.computeIfAbsent(node, name -> new TreeSet<>());
      targets(type)
          .filter(target -> moduleClasses.contains(target) && !isInternalTo(type, target))
          .map(names::get)
          .forEach(used::add);
      used.remove(node);
    }
    return graph;
  }

  /** Returns the graph as a Mermaid diagram. Edges that are implied transitively are omitted. */
  String toMermaid() {
    StringBuilder text = new StringBuilder("```mermaid\nflowchart TD\n");
    uses.keySet().stream()
        .filter(node -> !node.contains("internal."))
        .forEach(node -> text.append("  ").append(id(node)).append("([" + node + "])\n"));
    uses.forEach(
        (node, used) -> {
          String direct =
              used.stream()
                  .filter(target -> used.stream().noneMatch(via -> reaches(via, target)))
                  .map(PackageGraph::id)
                  .collect(Collectors.joining(" & "));
          if (!direct.isEmpty()) {
            text.append("  ").append(id(node)).append(" --> ").append(direct).append('\n');
          }
        });
    return text.append("```\n").toString();
  }

  /** Returns the nodes that are part of a cycle. */
  Set<String> nodesInCycles() {
    return uses.keySet().stream()
        .filter(node -> reaches(node, node))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean reaches(String from, String to) {
    Set<String> seen = new HashSet<>();
    Deque<String> next = new ArrayDeque<>(uses.get(from));
    while (!next.isEmpty()) {
      String node = next.pop();
      if (node.equals(to)) {
        return true;
      }
      if (seen.add(node)) {
        next.addAll(uses.get(node));
      }
    }
    return false;
  }

  private String nodeName(JavaClass type) {
    return type.getPackageName().equals(root)
        ? root.substring(root.lastIndexOf('.') + 1)
        : type.getPackageName().substring(root.length() + 1);
  }

  private static String id(String node) {
    String name = node.substring(node.lastIndexOf('.') + 1);
    // Mermaid reserves the word "graph", so the package of that name needs another id.
    return name.equals("graph") ? "Graph[graph]" : name;
  }

  private static Stream<JavaClass> targets(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass);
  }

  /** Returns true if the first class is in an internal package of the second class's package. */
  private static boolean isInternalTo(JavaClass type, JavaClass api) {
    return (type.getPackageName() + ".").startsWith(api.getPackageName() + ".internal.");
  }
}
