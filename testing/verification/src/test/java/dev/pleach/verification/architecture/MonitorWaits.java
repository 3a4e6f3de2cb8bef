package dev.pleach.verification.architecture;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;

/**
 * Finds {@code synchronized} methods and blocks that may wait for another thread, directly or
 * through other methods. Before JDK 24, a virtual thread keeps its carrier thread during such a
 * wait, so a few virtual threads can stop all others.
 *
 * <p>A lambda counts as a call of the method that creates the lambda. Calls through the JDK's
 * interfaces, such as {@code Runnable}, are not followed. ArchUnit does not see synchronized
 * blocks, so this class reads the bytecode.
 */
final class MonitorWaits extends ArchCondition<JavaClass> {
  /**
   * Executors and stores are included, because their implementations wait for locks. {@code
   * Object.wait} is omitted, because the JDK adds a carrier thread during that call.
   */
  private static final Pattern WAITS =
      Pattern.compile(
          String.join(
              "|",
              "java/util/concurrent/\\w*Future\\.(get|join)\\(",
              "java/util/concurrent/[\\w/]+\\.(await|lock|acquire|take|park|execute|submit|schedule)",
              "java/util/concurrent/[\\w/]+\\.(tryAcquire|tryLock|poll)\\(.*TimeUnit",
              "java/lang/Thread\\.(sleep|join)\\(",
              "dev/pleach/port/(Scheduler[\\w$]*|\\w*Store)\\.(?!newWorker|onOwnThread)"));

  private final Predicate<JavaClass> isChecked;
  private final SetMultimap<String, String> callers = HashMultimap.create();
  private final SetMultimap<JavaClass, Call> callsInMonitors = HashMultimap.create();

  /** Maps each method that waits to the next method on its shortest path to the wait. */
  private final Map<String, String> nextCall = new HashMap<>();

  private record Call(String caller, String callee) {}

  /** Checks the monitors of the given classes, and follows their calls into all classes. */
  MonitorWaits(Predicate<JavaClass> isChecked) {
    super("not wait inside a monitor");
    this.isChecked = isChecked;
  }

  @Override
  public void init(Collection<JavaClass> types) {
    types.forEach(this::addCalls);
    Deque<String> waiting = new ArrayDeque<>();
    callers.keySet().stream().filter(MonitorWaits::isWait).sorted().forEach(waiting::add);
    while (!waiting.isEmpty()) {
      String callee = waiting.remove();
      for (String caller : callers.get(callee)) {
        if (!isWait(caller) && nextCall.putIfAbsent(caller, callee) == null) {
          waiting.add(caller);
        }
      }
    }
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    for (Call call : callsInMonitors.get(type)) {
      if (isWait(call.callee()) || nextCall.containsKey(call.callee())) {
        Stream<String> callees = Stream.iterate(call.callee(), Objects::nonNull, nextCall::get);
        String path =
            Stream.concat(Stream.of(call.caller()), callees)
                .map(method -> method.replaceAll("\\(.*", "").replaceAll(".*/", ""))
                .collect(Collectors.joining(" > "));
        events.add(SimpleConditionEvent.violated(type, path));
      }
    }
  }

  private static boolean isWait(String method) {
    return WAITS.matcher(method).lookingAt();
  }

  private void addCalls(JavaClass type) {
    ClassNode node = Bytecode.read(type);
    List<String> supertypes =
        type.getAllClassesSelfIsAssignableTo().stream()
            .map(supertype -> supertype.getName().replace('.', '/'))
            .filter(name -> name.startsWith("dev/pleach/") && !name.equals(node.name))
            .toList();
    for (MethodNode method : node.methods) {
      String signature = "." + method.name + method.desc;
      String caller = node.name + signature;
      if (!method.name.startsWith("<")) {
        supertypes.forEach(supertype -> callers.put(caller, supertype + signature));
      }
      for (AbstractInsnNode instruction : method.instructions) {
        for (String callee : callees(instruction)) {
          callers.put(callee, caller);
          if (isInMonitor(method, instruction) && isChecked.test(type)) {
            callsInMonitors.put(type, new Call(caller, callee));
          }
        }
      }
    }
  }

  private static List<String> callees(AbstractInsnNode instruction) {
    if (instruction instanceof MethodInsnNode call) {
      return List.of(call.owner + "." + call.name + call.desc);
    }
    if (instruction instanceof InvokeDynamicInsnNode lambda) {
      return Arrays.stream(lambda.bsmArgs)
          .filter(Handle.class::isInstance)
          .map(Handle.class::cast)
          .map(body -> body.getOwner() + "." + body.getName() + body.getDesc())
          .toList();
    }
    return List.of();
  }

  private static boolean isInMonitor(MethodNode method, AbstractInsnNode instruction) {
    int index = method.instructions.indexOf(instruction);
    return (method.access & Opcodes.ACC_SYNCHRONIZED) != 0
        || method.tryCatchBlocks.stream()
            .filter(block -> method.instructions.indexOf(block.start) < index)
            .filter(block -> index < method.instructions.indexOf(block.end))
            .anyMatch(MonitorWaits::exitsMonitor);
  }

  /** The handler of a synchronized block stores the exception, loads the monitor, and exits. */
  private static boolean exitsMonitor(TryCatchBlockNode block) {
    return Stream.iterate(block.handler.getNext(), Objects::nonNull, AbstractInsnNode::getNext)
        .limit(3)
        .anyMatch(instruction -> instruction.getOpcode() == Opcodes.MONITOREXIT);
  }
}
