package dev.pleach.verification.architecture;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no class of another module depends on a class. A module is everything below one
 * direct subpackage of the root. The shared packages are exempt, because the module descriptors
 * name their users. Two modules export further packages to one other module: {@code dag} defines
 * the byte layout of the ops of {@code crdt}, and {@code inspector} contains the HTTP API of {@code
 * node}.
 */
final class SameModuleUseCondition extends ArchCondition<JavaClass> {
  private static final Map<String, String> EXPORTS =
      Map.of(
          "dag.history.internal.bytes",
          "crdt",
          "inspector.internal.http",
          "node",
          "inspector.internal.text",
          "node");

  private static final Set<String> SHARED =
      Set.of(
          "dag.internal",
          "dag.car.internal",
          "dag.codec.internal",
          "dag.history.internal",
          "dag.member.internal",
          "dag.sketch.internal",
          "dag.sync.internal",
          "dag.walk.internal",
          "docdb.internal",
          "port.support.internal",
          "replica.internal");

  private final String root;

  SameModuleUseCondition(String root) {
    super("be used from their own module only");
    this.root = root;
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    for (Dependency use : type.getDirectDependenciesToSelf()) {
      String user = module(use.getOriginClass());
      String name = type.getPackageName().substring(root.length() + 1);
      boolean isShared = SHARED.contains(name) || user.equals(EXPORTS.get(name));
      if (!isShared && !user.equals(module(type))) {
        events.add(SimpleConditionEvent.violated(use, use.getDescription()));
      }
    }
  }

  private String module(JavaClass type) {
    String name = type.getPackageName();
    if (!name.startsWith(root + ".")) {
      return "";
    }
    String below = name.substring(root.length() + 1);
    int dot = below.indexOf('.');
    return dot < 0 ? below : below.substring(0, dot);
  }
}
