package dev.pleach.verification.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that an adapter package has at most three public top-level types: an {@code …Options}
 * record, a {@code …Provider} with a public no-argument constructor, and one factory.
 */
final class AdapterApiCondition extends ArchCondition<JavaClass> {
  private final Map<String, List<JavaClass>> publicTypes = new TreeMap<>();

  AdapterApiCondition() {
    super("expose only one factory, one options record and one provider");
  }

  @Override
  public void init(Collection<JavaClass> all) {
    publicTypes.clear();
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    if (type.isTopLevelClass() && type.getModifiers().contains(JavaModifier.PUBLIC)) {
      publicTypes.computeIfAbsent(type.getPackageName(), name -> new ArrayList<>()).add(type);
    }
  }

  @Override
  public void finish(ConditionEvents events) {
    publicTypes.values().forEach(types -> checkPackage(types, events));
  }

  private static void checkPackage(List<JavaClass> types, ConditionEvents events) {
    List<JavaClass> factories = new ArrayList<>();
    for (JavaClass type : types) {
      if (type.getSimpleName().endsWith("Provider")) {
        checkProvider(type, events);
      } else if (!(type.isRecord() && type.getSimpleName().endsWith("Options"))) {
        factories.add(type);
      }
    }
    if (factories.size() > 1) {
      factories.forEach(type -> violated(type, "is one of several public factory types", events));
    }
  }

  private static void checkProvider(JavaClass type, ConditionEvents events) {
    boolean loadable =
        type.getConstructors().stream()
            .anyMatch(
                constructor ->
                    constructor.getParameters().isEmpty()
                        && constructor.getModifiers().contains(JavaModifier.PUBLIC));
    if (!loadable) {
      violated(type, "has no public constructor without arguments", events);
    }
  }

  private static void violated(JavaClass type, String problem, ConditionEvents events) {
    events.add(SimpleConditionEvent.violated(type, type.getName() + " " + problem));
  }
}
