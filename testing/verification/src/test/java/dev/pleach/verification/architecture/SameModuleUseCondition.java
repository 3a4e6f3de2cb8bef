package dev.pleach.verification.architecture;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

/**
 * Checks that no class of another module depends on a class. A module is everything below one
 * direct subpackage of the root. As an exception, one package is exported to one other module,
 * because {@code dag} defines the byte layout of payloads and {@code crdt} defines the meaning of
 * their ops.
 */
final class SameModuleUseCondition extends ArchCondition<JavaClass> {
  private static final String SHARED = "dag.history.internal.bytes";
  private static final String SHARED_WITH = "crdt";

  private final String root;

  SameModuleUseCondition(String root) {
    super("be used from their own module only");
    this.root = root;
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    for (Dependency use : type.getDirectDependenciesToSelf()) {
      String user = module(use.getOriginClass());
      boolean isShared =
          type.getPackageName().equals(root + "." + SHARED) && user.equals(SHARED_WITH);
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
