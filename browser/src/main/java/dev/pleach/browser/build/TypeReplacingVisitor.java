package dev.pleach.browser.build;

import org.teavm.backend.wasm.model.instruction.WasmBlock;
import org.teavm.backend.wasm.model.instruction.WasmCallReference;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmCastBranch;
import org.teavm.backend.wasm.model.instruction.WasmConditional;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmIndirectCall;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmStructGet;
import org.teavm.backend.wasm.model.instruction.WasmStructNew;
import org.teavm.backend.wasm.model.instruction.WasmStructNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;
import org.teavm.backend.wasm.model.instruction.WasmTest;
import org.teavm.backend.wasm.model.instruction.WasmTry;

/**
 * Replaces the types in instructions with the merged types that {@link TypeDeduplicator} has
 * chosen.
 */
final class TypeReplacingVisitor extends WasmDefaultInstructionVisitor {
  private final TypeDeduplicator types;

  TypeReplacingVisitor(TypeDeduplicator types) {
    this.types = types;
  }

  @Override
  public void visit(WasmBlock instruction) {
    if (instruction.getType() != null) {
      instruction.setType(types.mapped(instruction.getType()));
    }
    super.visit(instruction);
  }

  @Override
  public void visit(WasmConditional instruction) {
    if (instruction.getType() != null) {
      instruction.setType(types.mapped(instruction.getType()));
    }
    super.visit(instruction);
  }

  @Override
  public void visit(WasmTry instruction) {
    if (instruction.getType() != null) {
      instruction.setType(types.mapped(instruction.getType()));
    }
    super.visit(instruction);
  }

  @Override
  public void visit(WasmCallReference instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmIndirectCall instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmNullConstant instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmStructNew instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmStructNewDefault instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmStructGet instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmStructSet instruction) {
    instruction.setType(types.mapped(instruction.getType()));
  }

  @Override
  public void visit(WasmCast instruction) {
    instruction.setTargetType(types.mapped(instruction.getTargetType()));
  }

  @Override
  public void visit(WasmCastBranch instruction) {
    instruction.setSourceType(types.mapped(instruction.getSourceType()));
    instruction.setTargetType(types.mapped(instruction.getTargetType()));
  }

  @Override
  public void visit(WasmTest instruction) {
    instruction.setTestType(types.mapped(instruction.getTestType()));
  }
}
