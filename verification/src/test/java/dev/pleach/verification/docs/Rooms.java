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
 * <p>A public package with internal subpackages is split into several nodes. The classes that the
 * internal packages use form a separate "values" node. If such a class itself uses an internal
 * package, it gets its own node, named after the class.
 */
final class Rooms {
  private final String root;
  private final Set<JavaClass> classes;
  private final Set<JavaClass> usedInside;
  private final Set<JavaClass> usesInside;
  private final Map<String, Set<String>> uses = new TreeMap<>();

  private Rooms(String root, Set<JavaClass> classes) {
    this.root = root;
    this.classes = classes;
    this.usedInside = usedInside(classes);
    this.usesInside = usesInside(classes);
  }

  /** Builds the graph of the packages at and below a root, such as {@code dev.pleach.replica}. */
  static Rooms below(String root, Collection<JavaClass> all) {
    Set<JavaClass> own =
        all.stream()
            .filter(type -> (type.getPackageName() + ".").startsWith(root + "."))
            .filter(type -> !type.getSimpleName().endsWith("-info"))
            .collect(Collectors.toSet());
    Rooms rooms = new Rooms(root, own);
    Map<JavaClass, String> names = own.stream().collect(Collectors.toMap(t -> t, rooms::room));
    for (JavaClass type : own) {
      String room = names.get(type);
      Set<String> used = rooms.uses.computeIfAbsent(room, name -> new TreeSet<>());
      targets(type).filter(own::contains).map(names::get).forEach(used::add);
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
    String name =
        type.getPackageName().equals(root)
            ? root.substring(root.lastIndexOf('.') + 1)
            : type.getPackageName().substring(root.length() + 1);
    if (isInternal(type) || !hasRooms(type.getPackageName()) || !usedInside.contains(type)) {
      return name;
    }
    return usesInside.contains(type)
        ? name + "." + outermost(type).getSimpleName()
        : name + " values";
  }

  private boolean hasRooms(String name) {
    return classes.stream().anyMatch(type -> type.getPackageName().startsWith(name + ".internal"));
  }

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(Rooms::outermost).orElse(type);
  }

  private static String id(String room) {
    String name = room.substring(room.lastIndexOf('.') + 1);
    return name.replace(' ', '_');
  }

  private static Set<JavaClass> usedInside(Set<JavaClass> classes) {
    Set<JavaClass> used = new HashSet<>();
    Deque<JavaClass> next =
        classes.stream()
            .filter(Rooms::isInternal)
            .collect(Collectors.toCollection(ArrayDeque::new));
    while (!next.isEmpty()) {
      JavaClass type = next.pop();
      if (used.add(type)) {
        targets(type).filter(classes::contains).forEach(next::add);
      }
    }
    return used;
  }

  private static Set<JavaClass> usesInside(Set<JavaClass> classes) {
    Set<JavaClass> using =
        classes.stream().filter(Rooms::isInternal).collect(Collectors.toCollection(HashSet::new));
    while (using.addAll(
        classes.stream()
            .filter(type -> !using.contains(type))
            .filter(type -> targets(type).anyMatch(using::contains))
            .toList())) {
      // Repeats until no more classes are added.
    }
    return using;
  }

  private static Stream<JavaClass> targets(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass);
  }

  private static boolean isInternal(JavaClass type) {
    return type.getPackageName().contains(".internal");
  }
}
