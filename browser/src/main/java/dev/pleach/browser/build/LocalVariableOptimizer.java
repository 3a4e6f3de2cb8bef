package dev.pleach.browser.build;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmDrop;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmGetLocal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmSetLocal;
import org.teavm.backend.wasm.model.instruction.WasmTeeLocal;
import org.teavm.model.MethodReference;

/**
 * Optimizes the local variables of functions for size. Removes variables whose value is needed only
 * by the next instruction. Sorts the remaining variables by type, because adjacent variables of one
 * type share a declaration.
 */
final class LocalVariableOptimizer extends WasmDefaultInstructionVisitor {
  private static final String CLASS_OBJECT = "teavm@classObject";

  private final Map<WasmLocal, Integer> reads = new HashMap<>();
  private final List<WasmGetLocal> gets = new ArrayList<>();
  private final List<WasmSetLocal> sets = new ArrayList<>();
  private final List<WasmTeeLocal> tees = new ArrayList<>();

  private final List<WasmCall> nullChecks = new ArrayList<>();

  private LocalVariableOptimizer() {}

  static void shorten(WasmModule module) {
    for (WasmFunction function : module.functions) {
      of(function).removeNullChecks();
      of(function).removeShortLived();
      LocalVariableOptimizer rest = of(function);
      rest.sort(function);
    }
  }

  private static LocalVariableOptimizer of(WasmFunction function) {
    LocalVariableOptimizer locals = new LocalVariableOptimizer();
    locals.visitMany(function.getBody());
    return locals;
  }

  @Override
  public void visit(WasmGetLocal instruction) {
    gets.add(instruction);
    reads.merge(instruction.getLocal(), 1, Integer::sum);
  }

  @Override
  public void visit(WasmSetLocal instruction) {
    sets.add(instruction);
  }

  @Override
  public void visit(WasmTeeLocal instruction) {
    tees.add(instruction);
  }

  @Override
  public void visit(WasmCall instruction) {
    MethodReference method = instruction.getFunction().getJavaMethod();
    if (method != null
        && method.getClassName().equals("java.util.Objects")
        && method.getName().equals("requireNonNull")
        && method.parameterCount() == 1
        && instruction.getNext() instanceof WasmDrop) {
      Patch.NULL_CHECKS.recordMatch();
      nullChecks.add(instruction);
    }
  }

  /**
   * Removes the null checks that the Java compiler emits for the receiver of each method reference.
   * No null value reaches these checks.
   */
  private void removeNullChecks() {
    for (WasmCall check : nullChecks) {
      WasmInstruction value = check.getPrevious();
      if (value instanceof WasmCall call
          && CLASS_OBJECT.equals(call.getFunction().getName())
          && call.getPrevious() instanceof WasmGetGlobal) {
        Patch.CLASS_LITERAL_NULL_CHECKS.recordMatch();
        value = call.getPrevious();
        call.delete();
      }
      if (value instanceof WasmGetLocal || value instanceof WasmGetGlobal) {
        check.getNext().delete();
        value.delete();
      }
      check.delete();
    }
  }

  @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
  private void removeShortLived() {
    for (WasmSetLocal set : sets) {
      WasmLocal local = set.getLocal();
      if (set.getNext() instanceof WasmGetLocal get && get.getLocal() == local) {
        Patch.SHORT_LIVED_VARIABLES.recordMatch();
        if (reads.merge(local, -1, Integer::sum) > 0) {
          set.insertPrevious(new WasmTeeLocal(local));
        }
        get.delete();
        set.delete();
      } else if (reads.getOrDefault(local, 0) == 0) {
        set.insertPrevious(new WasmDrop());
        set.delete();
      }
    }
    for (WasmTeeLocal tee : tees) {
      if (reads.getOrDefault(tee.getLocal(), 0) == 0) {
        tee.delete();
      }
    }
  }

  /**
   * Sorts the locals by type. Locals cannot be removed from a function, so the existing slots are
   * reassigned.
   */
  private void sort(WasmFunction function) {
    List<WasmLocal> all = function.getLocalVariables();
    int parameters = Math.min(function.getType().getParameterTypes().size(), all.size());
    List<WasmLocal> slots = new ArrayList<>(all.subList(parameters, all.size()));
    Map<WasmType, Integer> types = new HashMap<>();
    List<WasmLocal> used = new ArrayList<>();
    Set<WasmLocal> referenced = new HashSet<>(reads.keySet());
    sets.forEach(instruction -> referenced.add(instruction.getLocal()));
    tees.forEach(instruction -> referenced.add(instruction.getLocal()));
    for (WasmLocal local : slots) {
      if (referenced.contains(local)) {
        types.putIfAbsent(local.getType(), types.size());
        used.add(local);
      }
    }
    used.sort(Comparator.comparing(local -> types.get(local.getType())));
    List<WasmType> sorted = used.stream().map(WasmLocal::getType).toList();
    Map<WasmLocal, WasmLocal> newSlots = new HashMap<>();
    for (int i = 0; i < used.size(); i++) {
      newSlots.put(used.get(i), slots.get(i));
    }
    for (int i = 0; i < slots.size(); i++) {
      // An unused local costs nothing if it is next to other locals of its type.
      slots
          .get(i)
          .setType(sorted.isEmpty() ? WasmType.INT32 : sorted.get(Math.min(i, sorted.size() - 1)));
    }
    gets.forEach(
        instruction ->
            instruction.setLocal(
                newSlots.getOrDefault(instruction.getLocal(), instruction.getLocal())));
    sets.forEach(
        instruction ->
            instruction.setLocal(
                newSlots.getOrDefault(instruction.getLocal(), instruction.getLocal())));
    tees.forEach(
        instruction ->
            instruction.setLocal(
                newSlots.getOrDefault(instruction.getLocal(), instruction.getLocal())));
  }
}
