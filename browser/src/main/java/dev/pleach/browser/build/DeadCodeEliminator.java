package dev.pleach.browser.build;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.teavm.backend.wasm.model.UsedTypeCollector;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmArrayCopy;
import org.teavm.backend.wasm.model.instruction.WasmArrayGet;
import org.teavm.backend.wasm.model.instruction.WasmArrayNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmArrayNewFixed;
import org.teavm.backend.wasm.model.instruction.WasmArraySet;
import org.teavm.backend.wasm.model.instruction.WasmBlock;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmCallReference;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmCastBranch;
import org.teavm.backend.wasm.model.instruction.WasmConditional;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmIndirectCall;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmSetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmStructGet;
import org.teavm.backend.wasm.model.instruction.WasmStructNew;
import org.teavm.backend.wasm.model.instruction.WasmStructNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;
import org.teavm.backend.wasm.model.instruction.WasmTest;
import org.teavm.backend.wasm.model.instruction.WasmTry;

/**
 * Removes the unreachable functions, globals and types from a module. The remaining functions and
 * globals are listed in the order in which they were reached.
 */
final class DeadCodeEliminator extends WasmDefaultInstructionVisitor {
  private final Set<WasmFunction> functions = new LinkedHashSet<>();
  private final Deque<WasmFunction> pending = new ArrayDeque<>();
  private final Set<WasmGlobal> globals = new LinkedHashSet<>();
  private final UsedTypeCollector types = new UsedTypeCollector();

  /** The functions that are referenced from code, and therefore must be declared. */
  private final Set<WasmFunction> declared = new HashSet<>();

  private boolean isInCode;

  private DeadCodeEliminator() {}

  static void removeUnreachable(WasmModule module) {
    DeadCodeEliminator eliminator = new DeadCodeEliminator();
    eliminator.markFunction(module.getStartFunction());
    module.getFunctionTable().forEach(eliminator::markFunction);
    module.functions.stream()
        .filter(function -> function.getExportName() != null)
        .forEach(eliminator::markFunction);
    module.globals.stream()
        .filter(global -> global.getExportName() != null || global.getImportName() != null)
        .forEach(eliminator::markGlobal);
    module.tags.forEach(tag -> eliminator.types.add(tag.getType()));
    while (!eliminator.pending.isEmpty()) {
      eliminator.scanFunction(eliminator.pending.remove());
    }
    module.functions.clear();
    eliminator.functions.forEach(module.functions::add);
    module.globals.clear();
    eliminator.globals.forEach(module.globals::add);
    module.functions.forEach(one -> one.setReferenced(eliminator.declared.contains(one)));
    eliminator.types.removeUnused(module);
  }

  private void scanFunction(WasmFunction function) {
    types.add(function.getType());
    function.getLocalVariables().forEach(local -> types.add(local.getType()));
    isInCode = true;
    visitMany(function.getBody());
    isInCode = false;
  }

  private void markFunction(WasmFunction function) {
    if (functions.add(function)) {
      pending.add(function);
    }
  }

  private void markGlobal(WasmGlobal global) {
    if (globals.add(global)) {
      types.add(global.getType());
      boolean wasInCode = isInCode;
      isInCode = false;
      visitMany(global.getInitialValue());
      isInCode = wasInCode;
    }
  }

  @Override
  public void visit(WasmCall instruction) {
    markFunction(instruction.getFunction());
  }

  @Override
  public void visit(WasmFunctionReference instruction) {
    markFunction(instruction.getFunction());
    if (isInCode) {
      declared.add(instruction.getFunction());
    }
  }

  @Override
  public void visit(WasmGetGlobal instruction) {
    markGlobal(instruction.getGlobal());
  }

  @Override
  public void visit(WasmSetGlobal instruction) {
    markGlobal(instruction.getGlobal());
  }

  @Override
  public void visit(WasmBlock instruction) {
    types.add(instruction.getType());
    super.visit(instruction);
  }

  @Override
  public void visit(WasmConditional instruction) {
    types.add(instruction.getType());
    super.visit(instruction);
  }

  @Override
  public void visit(WasmTry instruction) {
    types.add(instruction.getType());
    super.visit(instruction);
  }

  @Override
  public void visit(WasmCastBranch instruction) {
    types.add(instruction.getSourceType());
    types.add(instruction.getTargetType());
  }

  @Override
  public void visit(WasmCallReference instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmIndirectCall instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmCast instruction) {
    types.add(instruction.getTargetType());
  }

  @Override
  public void visit(WasmTest instruction) {
    types.add(instruction.getTestType());
  }

  @Override
  public void visit(WasmNullConstant instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmStructNew instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmStructNewDefault instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmStructGet instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmStructSet instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmArrayNewDefault instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmArrayNewFixed instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmArrayGet instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmArraySet instruction) {
    types.add(instruction.getType());
  }

  @Override
  public void visit(WasmArrayCopy instruction) {
    types.add(instruction.getSourceArrayType());
    types.add(instruction.getTargetArrayType());
  }
}
