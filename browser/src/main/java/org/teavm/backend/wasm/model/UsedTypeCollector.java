package org.teavm.backend.wasm.model;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** Collects the types that a module uses: the added types, and all types that they refer to. */
public final class UsedTypeCollector implements WasmCompositeTypeVisitor {
  private final Set<WasmCompositeType> used = new HashSet<>();
  private final Deque<WasmCompositeType> pending = new ArrayDeque<>();

  public void add(WasmType type) {
    if (type instanceof WasmType.CompositeReference reference) {
      add(reference.composite);
    }
  }

  public void add(WasmBlockType type) {
    if (type instanceof WasmBlockType.Function function) {
      add(function.ref);
    } else if (type instanceof WasmBlockType.Value value) {
      add(value.type);
    }
  }

  public void add(WasmCompositeType type) {
    if (type != null && used.add(type)) {
      pending.add(type);
    }
  }

  @Override
  public void visit(WasmStructure type) {
    add(type.getSupertype());
    type.getFields().forEach(field -> add(field.getUnpackedType()));
  }

  @Override
  public void visit(WasmArray type) {
    add(type.getElementType().asUnpackedType());
  }

  @Override
  public void visit(WasmFunctionType type) {
    type.getSupertypes().forEach(this::add);
    type.getReturnTypes().forEach(this::add);
    type.getParameterTypes().forEach(this::add);
  }

  /** Removes the unused types from the module, which can then be prepared for rendering again. */
  public void removeUnused(WasmModule module) {
    while (!pending.isEmpty()) {
      pending.remove().acceptVisitor(this);
    }
    module.types.removeIf(type -> !used.contains(type));
    module.types.forEach(type -> type.recursiveTypeCount = -1);
  }
}
