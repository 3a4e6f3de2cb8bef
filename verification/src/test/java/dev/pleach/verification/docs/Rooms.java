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
final class Rooms {
  private final String root;
  private final Map<String, Set<String>> uses = new TreeMap<>();

  private Rooms(String root) {
    this.root = root;
  }

  /** Builds the graph of the packages at and below a root, such as {@code dev.pleach.replica}. */
  static Rooms below(String root, Collection<JavaClass> all) {
    Set<JavaClass> own =
        all.stream()
            .filter(type -> (type.getPackageName() + ".").startsWith(root + "."))
            .filter(type -> !type.getSimpleName().endsWith("-info"))
            .collect(Collectors.toSet());
    Rooms rooms = new Rooms(root);
    Map<JavaClass, String> names = own.stream().collect(Collectors.toMap(t -> t, rooms::room));
    for (JavaClass type : own) {
      String room = names.get(type);
      Set<String> used = rooms.uses.computeIfAbsent(room, name -> new TreeSet<>());
      targets(type)
          .filter(target -> own.contains(target) && !isInternalTo(type, target))
          .map(names::get)
          .forEach(used::add);
      used.remove(room);
    }
    return rooms;
  }

  /** Returns the graph as a Mermaid diagram. Edges that are implied transitively are omitted. */
  String picture() {
    StringBuilder text = new StringBuilder("```mermaid\nflowchart TD\n");
    uses.keySet().stream()
        .filter(room -> !room.contains("internal."))
        .forEach(room -> text.append("  ").append(id(room)).append("([" + room + "])\n"));
    uses.forEach(
        (room, used) -> {
          String direct =
              used.stream()
                  .filter(target -> used.stream().noneMatch(via -> reaches(via, target)))
                  .map(Rooms::id)
                  .collect(Collectors.joining(" & "));
          if (!direct.isEmpty()) {
            text.append("  ").append(id(room)).append(" --> ").append(direct).append('\n');
          }
        });
    return text.append("```\n").toString();
  }

  /** Returns the nodes that are part of a cycle. */
  Set<String> circles() {
    return uses.keySet().stream()
        .filter(room -> reaches(room, room))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean reaches(String from, String to) {
    Set<String> seen = new HashSet<>();
    Deque<String> next = new ArrayDeque<>(uses.get(from));
    while (!next.isEmpty()) {
      String room = next.pop();
      if (room.equals(to)) {
        return true;
      }
      if (seen.add(room)) {
        next.addAll(uses.get(room));
      }
    }
    return false;
  }

  private String room(JavaClass type) {
    return type.getPackageName().equals(root)
        ? root.substring(root.lastIndexOf('.') + 1)
        : type.getPackageName().substring(root.length() + 1);
  }

  private static String id(String room) {
    return room.substring(room.lastIndexOf('.') + 1);
  }

  private static Stream<JavaClass> targets(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass);
  }

  /** Returns true if the first class is in an internal package of the second class's package. */
  private static boolean isInternalTo(JavaClass type, JavaClass api) {
    return (type.getPackageName() + ".").startsWith(api.getPackageName() + ".internal.");
  }
}
