package dev.pleach.verification.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.LocalVariableNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Finds the calls whose stage is discarded, or is assigned to a variable with the name {@code
 * unused}. ArchUnit does not see the use of a result, so this class reads the bytecode.
 */
final class DiscardedStages extends ArchCondition<JavaClass> {
  private static final Pattern RETURNS_STAGE =
      Pattern.compile(".*\\)Ljava/util/concurrent/(CompletionStage|CompletableFuture);");

  DiscardedStages() {
    super("not discard a stage");
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    for (MethodNode method : Bytecode.readWithNames(type).methods) {
      for (AbstractInsnNode instruction : method.instructions) {
        if (instruction instanceof MethodInsnNode call
            && RETURNS_STAGE.matcher(call.desc).matches()
            && discardsValue(method, call.getNext())) {
          String message = "%s.%s discards the stage of %s";
          events.add(
              SimpleConditionEvent.violated(
                  type, message.formatted(type.getSimpleName(), method.name, call.name)));
        }
      }
    }
  }

  private static boolean discardsValue(MethodNode method, AbstractInsnNode instruction) {
    if (!(instruction instanceof VarInsnNode store) || store.getOpcode() != Opcodes.ASTORE) {
      return instruction.getOpcode() == Opcodes.POP;
    }
    int next = method.instructions.indexOf(store) + 1;
    for (LocalVariableNode variable : method.localVariables) {
      if (variable.index == store.var
          && method.instructions.indexOf(variable.start) <= next
          && next <= method.instructions.indexOf(variable.end)) {
        return variable.name.startsWith("unused");
      }
    }
    // The compiler records no name for a variable that is assigned at the end of a block.
    return Stream.iterate(store.getNext(), Objects::nonNull, AbstractInsnNode::getNext)
        .filter(later -> later instanceof VarInsnNode access && access.var == store.var)
        .limit(1)
        .noneMatch(access -> access.getOpcode() == Opcodes.ALOAD);
  }
}
