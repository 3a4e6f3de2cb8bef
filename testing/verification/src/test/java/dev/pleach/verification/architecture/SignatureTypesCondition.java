package dev.pleach.verification.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.JavaTypeVariable;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks that the signatures of a class use only allowed types. The check covers supertypes, type
 * parameters and their bounds. For public and protected members, it covers parameter, return, field
 * and exception types, and type arguments.
 */
final class SignatureTypesCondition extends ArchCondition<JavaClass> {
  private final DescribedPredicate<JavaClass> allowed;
  private final Predicate<JavaMember> isChecked;

  SignatureTypesCondition(DescribedPredicate<JavaClass> allowed) {
    this(allowed, _ -> true);
  }

  SignatureTypesCondition(DescribedPredicate<JavaClass> allowed, Predicate<JavaMember> isChecked) {
    super("use only signature types that " + allowed.getDescription());
    this.allowed = allowed;
    this.isChecked = isChecked;
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    List<JavaType> header = new ArrayList<>(type.getInterfaces());
    type.getSuperclass().ifPresent(header::add);
    header.addAll(bounds(type.getTypeParameters()));
    report(type, type.getFullName(), header, events);
    for (JavaMember member : type.getMembers()) {
      if (isAccessible(member) && isChecked.test(member)) {
        report(type, member.getFullName(), signature(member), events);
      }
    }
  }

  private static boolean isAccessible(JavaMember member) {
    boolean isVisible =
        member.getModifiers().contains(JavaModifier.PUBLIC)
            || member.getModifiers().contains(JavaModifier.PROTECTED);
    return isVisible && !member.getModifiers().contains(JavaModifier.SYNTHETIC);
  }

  private static List<JavaType> signature(JavaMember member) {
    if (member instanceof JavaField field) {
      return List.of(field.getType());
    }
    JavaCodeUnit code = (JavaCodeUnit) member;
    List<JavaType> types = new ArrayList<>(code.getParameterTypes());
    types.add(code.getReturnType());
    types.addAll(code.getExceptionTypes());
    types.addAll(bounds(code.getTypeParameters()));
    return Collections.unmodifiableList(types);
  }

  private static List<JavaType> bounds(Collection<? extends JavaTypeVariable<?>> variables) {
    List<JavaType> bounds = new ArrayList<>();
    variables.forEach(variable -> bounds.addAll(variable.getBounds()));
    return bounds;
  }

  private void report(
      JavaClass owner, String location, List<JavaType> types, ConditionEvents events) {
    for (JavaType type : types) {
      for (JavaClass raw : type.getAllInvolvedRawTypes()) {
        JavaClass element = raw.getBaseComponentType();
        if (!element.isPrimitive() && !allowed.test(element)) {
          events.add(
              SimpleConditionEvent.violated(owner, location + " uses " + element.getFullName()));
        }
      }
    }
  }
}
