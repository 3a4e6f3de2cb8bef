package dev.pleach.browser.build;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmArray;
import org.teavm.backend.wasm.model.WasmBlockType;
import org.teavm.backend.wasm.model.WasmCompositeType;
import org.teavm.backend.wasm.model.WasmField;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmFunctionType;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStorageType;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCastBranch;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmTest;

/**
 * Merges structurally equal types. Each lambda has its own type, and so do the functions that take
 * the lambda. A type is not merged if an instruction distinguishes it from other types.
 */
final class TypeDeduplicator {
  private final WasmModule module;
  private final Set<WasmCompositeType> distinct = new HashSet<>();
  private final Map<WasmCompositeType, WasmCompositeType> replacements = new HashMap<>();
  private final Map<WasmFunctionType, WasmFunctionType> rewritten = new HashMap<>();

  private TypeDeduplicator(WasmModule module) {
    this.module = module;
  }

  static void merge(WasmModule module) {
    TypeDeduplicator types = new TypeDeduplicator(module);
    types.findDistinctTypes();
    while (types.findDuplicates()) {
      Patch.DUPLICATE_TYPES.recordMatch();
    }
    types.rewriteFunctionTypes();
    types.replace();
  }

  private void markDistinct(WasmType type) {
    if (type instanceof WasmType.CompositeReference reference) {
      distinct.add(reference.composite);
    }
  }

  private void findDistinctTypes() {
    WasmDefaultInstructionVisitor tests =
        new WasmDefaultInstructionVisitor() {
          @Override
          public void visit(WasmTest instruction) {
            markDistinct(instruction.getTestType());
          }

          @Override
          public void visit(WasmCastBranch instruction) {
            markDistinct(instruction.getTargetType());
          }
        };
    module.functions.forEach(function -> tests.visitMany(function.getBody()));
    for (WasmCompositeType type : module.types) {
      if (type instanceof WasmArray array) {
        markDistinct(array.getElementType().asUnpackedType());
      }
    }
    module.tags.forEach(
        tag -> {
          distinct.add(tag.getType());
          tag.getType().getParameterTypes().forEach(this::markDistinct);
        });
  }

  private WasmCompositeType representative(WasmCompositeType type) {
    WasmCompositeType at = type;
    while (replacements.containsKey(at)) {
      at = replacements.get(at);
    }
    return at;
  }

  private Object part(WasmType type) {
    return type instanceof WasmType.CompositeReference reference
        ? List.of(representative(reference.composite), reference.isNullable())
        : type;
  }

  /** Returns the structure of a type. Two types with equal structures can be merged. */
  private List<Object> parts(WasmCompositeType type) {
    List<Object> parts = new ArrayList<>();
    if (type instanceof WasmStructure structure) {
      parts.add(
          structure.getSupertype() == null ? "top" : representative(structure.getSupertype()));
      for (WasmField field : structure.getFields()) {
        parts.add(
            field.getType() instanceof WasmStorageType.Packed packed
                ? packed.type
                : part(field.getUnpackedType()));
        parts.add(field.isImmutable());
      }
    } else if (type instanceof WasmFunctionType function) {
      parts.add(function.isFinal());
      function.getSupertypes().forEach(member -> parts.add(representative(member)));
      parts.add("takes");
      function.getParameterTypes().forEach(member -> parts.add(part(member)));
      parts.add("gives");
      function.getReturnTypes().forEach(member -> parts.add(part(member)));
    } else {
      parts.add(type);
    }
    return parts;
  }

  private boolean findDuplicates() {
    int before = replacements.size();
    Map<List<Object>, WasmCompositeType> byParts = new HashMap<>();
    for (WasmCompositeType type : module.types) {
      if (!distinct.contains(type) && !replacements.containsKey(type)) {
        WasmCompositeType first = byParts.putIfAbsent(parts(type), type);
        if (first != null) {
          replacements.put(type, first);
        }
      }
    }
    return replacements.size() > before;
  }

  /** Creates new function types that use the merged types, because function types are immutable. */
  private void rewriteFunctionTypes() {
    List<WasmFunctionType> changed = new ArrayList<>();
    for (WasmCompositeType type : module.types) {
      if (type instanceof WasmFunctionType function
          && !distinct.contains(type)
          && !replacements.containsKey(type)) {
        changed.add(function);
      }
    }
    for (WasmFunctionType old : changed) {
      List<WasmType> parameterTypes = old.getParameterTypes().stream().map(this::mapped).toList();
      List<WasmType> returnTypes = old.getReturnTypes().stream().map(this::mapped).toList();
      if (!parameterTypes.equals(old.getParameterTypes())
          || !returnTypes.equals(old.getReturnTypes())) {
        WasmFunctionType function =
            new WasmFunctionType(old.getName(), returnTypes, parameterTypes);
        function.setFinal(old.isFinal());
        rewritten.put(old, function);
        module.types.add(function);
      }
    }
    for (WasmFunctionType old : changed) {
      WasmFunctionType function = mapped(old);
      List<WasmFunctionType> supertypes = old.getSupertypes().stream().map(this::mapped).toList();
      function.getSupertypes().clear();
      function.getSupertypes().addAll(supertypes);
    }
  }

  WasmFunctionType mapped(WasmFunctionType type) {
    WasmFunctionType representative = (WasmFunctionType) representative(type);
    return rewritten.getOrDefault(representative, representative);
  }

  WasmStructure mapped(WasmStructure type) {
    return (WasmStructure) representative(type);
  }

  WasmType mapped(WasmType type) {
    return type instanceof WasmType.Reference reference ? mapped(reference) : type;
  }

  WasmType.Reference mapped(WasmType.Reference type) {
    if (!(type instanceof WasmType.CompositeReference reference)) {
      return type;
    }
    WasmCompositeType composite =
        reference.composite instanceof WasmFunctionType function
            ? mapped(function)
            : representative(reference.composite);
    return type.isNullable() ? composite.getReference() : composite.getNonNullReference();
  }

  WasmBlockType mapped(WasmBlockType type) {
    if (type instanceof WasmBlockType.Function function) {
      return mapped(function.ref).asBlock();
    }
    return type instanceof WasmBlockType.Value value && value.type != null
        ? mapped(value.type).asBlock()
        : type;
  }

  private void replace() {
    for (WasmCompositeType type : module.types) {
      if (type instanceof WasmStructure structure) {
        if (structure.getSupertype() != null) {
          structure.setSupertype(mapped(structure.getSupertype()));
        }
        for (WasmField field : structure.getFields()) {
          if (!(field.getType() instanceof WasmStorageType.Packed)) {
            field.setType(mapped(field.getUnpackedType()).asStorage());
          }
        }
      }
    }
    TypeReplacingVisitor inCode = new TypeReplacingVisitor(this);
    module.globals.forEach(
        global -> {
          global.setType(mapped(global.getType()));
          inCode.visitMany(global.getInitialValue());
        });
    for (WasmFunction function : module.functions) {
      function.setType(mapped(function.getType()));
      function.getLocalVariables().forEach(local -> local.setType(mapped(local.getType())));
      inCode.visitMany(function.getBody());
    }
  }
}
