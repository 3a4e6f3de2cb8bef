package dev.pleach.browser.build;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.model.WasmField;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmFunctionType;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmFloat32Constant;
import org.teavm.backend.wasm.model.instruction.WasmFloat64Constant;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmGetLocal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInt32Constant;
import org.teavm.backend.wasm.model.instruction.WasmInt64Constant;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmSetLocal;
import org.teavm.backend.wasm.model.instruction.WasmStructNew;
import org.teavm.backend.wasm.model.instruction.WasmStructNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;
import org.teavm.backend.wasm.model.instruction.WasmTeeLocal;

/**
 * Shortens the instruction sequences that allocate objects. TeaVM allocates an empty object and
 * sets its fields one by one. This class allocates lambdas together with their field values. For
 * other classes it generates a shared factory function that allocates the empty object.
 */
final class AllocationOptimizer {
  private static final int FACTORY_USES_MIN = 4;

  /** The number of instructions that allocate an empty object. */
  private static final int ALLOCATION_INSTRUCTIONS = 4;

  /** The number of fields that every object has: the virtual method table and a monitor. */
  private static final int HEADER_FIELDS = 2;

  /** An allocation site, from its first instruction to the last instruction that can be removed. */
  private record AllocationSite(
      WasmStructure type,
      WasmGlobal table,
      Set<WasmLocal> variables,
      SortedMap<Integer, WasmInstruction> fields,
      List<WasmInstruction> all) {

    /**
     * Returns true if allocating with all field values is shorter. In that form, each unset field
     * costs one instruction.
     */
    boolean isShorter() {
      return type.getFields().size() - HEADER_FIELDS - fields.size() <= 2 * fields.size() + 1;
    }
  }

  private final WasmModule module;
  private final Map<WasmGlobal, List<AllocationSite>> factoryCandidates = new LinkedHashMap<>();

  private AllocationOptimizer(WasmModule module) {
    this.module = module;
  }

  static void shorten(WasmModule module) {
    AllocationOptimizer allocations = new AllocationOptimizer(module);
    List<WasmStructNewDefault> all = new ArrayList<>();
    WasmDefaultInstructionVisitor finder =
        new WasmDefaultInstructionVisitor() {
          @Override
          public void visit(WasmStructNewDefault instruction) {
            all.add(instruction);
          }
        };
    module.functions.forEach(function -> finder.visitMany(function.getBody()));
    all.forEach(allocations::shorten);
    allocations.factoryCandidates.forEach(allocations::useFactoryFunctions);
  }

  private void shorten(WasmStructNewDefault first) {
    if (!(first.getNext() instanceof WasmTeeLocal tee
        && tee.getNext() instanceof WasmGetGlobal table
        && table.getNext() instanceof WasmStructSet set
        && set.getFieldIndex() == 0)) {
      return;
    }
    Patch.ALLOCATIONS.recordMatch();
    AllocationSite site =
        new AllocationSite(
            first.getType(),
            table.getGlobal(),
            new LinkedHashSet<>(List.of(tee.getLocal())),
            new TreeMap<>(),
            new ArrayList<>(List.of(first, tee, table, set)));
    WasmInstruction next = set.getNext();
    while (next != null) {
      next = recordFieldAssignment(site, next);
    }
    if (site.isShorter()) {
      allocateWithFields(site);
    } else {
      factoryCandidates.computeIfAbsent(site.table(), _ -> new ArrayList<>()).add(site);
    }
  }

  /**
   * Records the field assignment that starts at {@code first}. Returns the instruction after the
   * assignment, or null if no assignment starts there.
   */
  @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
  private static @Nullable WasmInstruction recordFieldAssignment(
      AllocationSite site, WasmInstruction first) {
    if (!(first instanceof WasmGetLocal object && site.variables().contains(object.getLocal()))) {
      return null;
    }
    WasmInstruction value = first.getNext();
    WasmTeeLocal alias = value instanceof WasmTeeLocal tee ? tee : null;
    value = alias == null ? value : alias.getNext();
    boolean isPlain =
        value instanceof WasmGetGlobal
            || value instanceof WasmInt32Constant
            || value instanceof WasmNullConstant
            || value instanceof WasmGetLocal get
                && !site.variables().contains(get.getLocal())
                && (alias == null || get.getLocal() != alias.getLocal());
    if (!isPlain
        || !(value.getNext() instanceof WasmStructSet set)
        || set.getFieldIndex() < HEADER_FIELDS
        || site.fields().containsKey(set.getFieldIndex())) {
      return null;
    }
    site.fields().put(set.getFieldIndex(), value);
    site.all().addAll(alias == null ? List.of(first, set) : List.of(first, alias, set));
    if (alias != null) {
      site.variables().add(alias.getLocal());
    }
    return set.getNext();
  }

  private static WasmInstruction defaultValue(WasmField field) {
    WasmType type = field.getUnpackedType();
    if (type instanceof WasmType.Reference reference) {
      return new WasmNullConstant(reference);
    }
    return switch (((WasmType.Number) type).number) {
      case INT32 -> new WasmInt32Constant(0);
      case INT64 -> new WasmInt64Constant(0);
      case FLOAT32 -> new WasmFloat32Constant(0);
      case FLOAT64 -> new WasmFloat64Constant(0);
    };
  }

  private static void allocateWithFields(AllocationSite site) {
    WasmInstruction last = site.all().get(site.all().size() - 1);
    WasmInstruction at = last;
    List<WasmInstruction> instructions = new ArrayList<>();
    instructions.add(new WasmGetGlobal(site.table()));
    for (int i = 1; i < site.type().getFields().size(); i++) {
      WasmInstruction value = site.fields().get(i);
      if (value != null) {
        value.delete();
      }
      instructions.add(value == null ? defaultValue(site.type().getFields().get(i)) : value);
    }
    instructions.add(new WasmStructNew(site.type()));
    instructions.addAll(stores(site));
    for (WasmInstruction instruction : instructions) {
      at.insertNext(instruction);
      at = instruction;
    }
    site.all().forEach(WasmInstruction::delete);
  }

  /**
   * Returns instructions that store the object in all its variables. Variables that are never read
   * are removed later.
   */
  private static List<WasmInstruction> stores(AllocationSite site) {
    List<WasmInstruction> stores = new ArrayList<>();
    for (WasmLocal name : site.variables()) {
      stores.add(
          stores.size() < site.variables().size() - 1
              ? new WasmTeeLocal(name)
              : new WasmSetLocal(name));
    }
    return stores;
  }

  /**
   * Returns the function that is called right after the allocation, if it is a constructor without
   * parameters.
   */
  @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
  private static Optional<WasmFunction> constructor(AllocationSite site) {
    WasmTeeLocal name = (WasmTeeLocal) site.all().get(1);
    return site.all().get(ALLOCATION_INSTRUCTIONS - 1).getNext() instanceof WasmGetLocal object
            && object.getLocal() == name.getLocal()
            && object.getNext() instanceof WasmCall call
            && call.getFunction().getType().getParameterTypes().size() == 1
            && call.getFunction().getType().getReturnTypes().isEmpty()
        ? Optional.of(call.getFunction())
        : Optional.empty();
  }

  private void useFactoryFunctions(WasmGlobal table, List<AllocationSite> all) {
    Map<Optional<WasmFunction>, List<AllocationSite>> byConstructor = new LinkedHashMap<>();
    all.forEach(
        site -> byConstructor.computeIfAbsent(constructor(site), _ -> new ArrayList<>()).add(site));
    List<AllocationSite> rest = new ArrayList<>();
    byConstructor.forEach(
        (constructor, group) -> {
          if (constructor.isPresent() && group.size() >= FACTORY_USES_MIN) {
            useFactoryFunction(table, constructor, group);
          } else {
            rest.addAll(group);
          }
        });
    if (rest.size() >= FACTORY_USES_MIN) {
      useFactoryFunction(table, Optional.empty(), rest);
    }
  }

  private void useFactoryFunction(
      WasmGlobal table, Optional<WasmFunction> constructor, List<AllocationSite> all) {
    WasmStructure type = all.get(0).type();
    WasmFunctionType signature =
        new WasmFunctionType("makes " + type.getName(), type.getReference(), List.of());
    module.types.add(signature);
    WasmFunction function = new WasmFunction(signature);
    function.setName("makes " + table.getName());
    WasmLocal object = new WasmLocal(type.getReference());
    function.add(object);
    List.of(
            new WasmStructNewDefault(type),
            new WasmTeeLocal(object),
            new WasmGetGlobal(table),
            new WasmStructSet(type, 0),
            new WasmGetLocal(object))
        .forEach(function.getBody()::add);
    constructor.ifPresent(
        called -> {
          function.getBody().add(new WasmCall(called));
          function.getBody().add(new WasmGetLocal(object));
        });
    module.functions.add(function);
    for (AllocationSite site : all) {
      WasmInstruction first = site.all().get(0);
      WasmTeeLocal name = (WasmTeeLocal) site.all().get(1);
      if (constructor.isPresent()) {
        WasmInstruction last = site.all().get(ALLOCATION_INSTRUCTIONS - 1);
        last.getNext().getNext().delete();
        last.getNext().delete();
      }
      first.insertPrevious(new WasmCall(function));
      first.insertPrevious(new WasmSetLocal(name.getLocal()));
      site.all().subList(0, ALLOCATION_INSTRUCTIONS).forEach(WasmInstruction::delete);
    }
  }
}
