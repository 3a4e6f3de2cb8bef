package dev.pleach.browser.build;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.teavm.backend.wasm.intrinsics.WasmGCCodeGenContext;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInstructionList;
import org.teavm.backend.wasm.model.instruction.WasmInt32Constant;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmStructGet;
import org.teavm.backend.wasm.model.instruction.WasmStructNew;
import org.teavm.backend.wasm.model.instruction.WasmStructNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;
import org.teavm.dependency.DependencyInfo;
import org.teavm.model.ClassReader;
import org.teavm.model.ClassReaderSource;
import org.teavm.model.ElementModifier;
import org.teavm.model.ValueType;
import org.teavm.model.analysis.ClassMetadataRequirements;

/**
 * Reduces the size of a WebAssembly module. TeaVM's start function fills the virtual method table
 * of every class entry by entry, and gives every class a subtype test function. This class turns
 * the tables into constants, and retains only the subtype tests that can be called.
 */
final class ModuleOptimizer {
  // The names that TeaVM gives to generated code.
  private static final String FILLS_OBJECT_TABLE = "teavm@objectVirtualTable";
  private static final String FILLS_CLASS = "teavm@fillRegularClass";
  private static final String GETS_ARRAY_CLASS = "teavm@getArrayClass";
  private static final String TESTS_SUBTYPES = "@isSupertypes";
  private static final String ARRAY = "Array<";
  private static final String OBJECT = "java.lang.Object";
  private static final String LAMBDA = "$lambda$_";

  private final WasmModule module;
  private final WasmStructure classInfo;
  private final int subtypeTest;
  private final int table;
  private final WasmInstructionList start;

  /** The entries of each virtual method table, by field index. */
  private final Map<WasmGlobal, SortedMap<Integer, Supplier<WasmInstruction>>> tables =
      new LinkedHashMap<>();

  private final Set<WasmGlobal> classesWithSubtypeTest = new HashSet<>();

  /**
   * The lambda classes that no code distinguishes. Their instances get {@code Object} as their
   * class.
   */
  private final Set<WasmGlobal> anonymousLambdas = new HashSet<>();

  /** The classes that the code refers to directly, and not only as the class of an object. */
  private final Set<WasmGlobal> referencedClasses = new HashSet<>();

  /** The classes that need neither a tag for subtype tests nor their modifiers. */
  private final Set<WasmGlobal> uninitializedClasses = new HashSet<>();

  private final WasmGlobal objectClass;
  private final Set<Integer> readFields = new HashSet<>();

  private ModuleOptimizer(WasmGCCodeGenContext context) {
    this.module = context.module();
    this.classInfo = context.classInfoProvider().reflectionTypes().classInfo().structure();
    this.subtypeTest =
        context.classInfoProvider().reflectionTypes().classInfo().supertypeFunctionIndex();
    this.table = context.classInfoProvider().reflectionTypes().classInfo().vtableIndex();
    this.objectClass = pointer(context, OBJECT);
    this.start = module.getStartFunction().getBody();
  }

  static void optimize(WasmGCCodeGenContext context, DependencyInfo compiled) {
    ModuleOptimizer optimizer = new ModuleOptimizer(context);
    optimizer.findTestedClasses(context, compiled);
    optimizer.trimStartFunction();
    optimizer.tables.forEach(optimizer::fill);
    WrapperRemover.removeFrom(context.module());
    DeadCodeEliminator.removeUnreachable(context.module());
    TypeDeduplicator.merge(context.module());
    AllocationOptimizer.shorten(context.module());
    LocalVariableOptimizer.shorten(context.module());
    DeadCodeEliminator.removeUnreachable(context.module());
  }

  /**
   * Finds the classes whose subtype test can be called, and the interfaces that the code tests for.
   */
  @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
  private void findTestedClasses(WasmGCCodeGenContext context, DependencyInfo compiled) {
    ClassMetadataRequirements required = new ClassMetadataRequirements(compiled);
    Set<String> tested = new HashSet<>();
    for (String name : compiled.getReachableClasses()) {
      if (required.getInfo(name).isAssignable()) {
        tested.add(name);
        classesWithSubtypeTest.add(pointer(context, name));
      }
    }
    WasmDefaultInstructionVisitor inCode =
        new WasmDefaultInstructionVisitor() {
          @Override
          public void visit(WasmCall instruction) {
            String name = String.valueOf(instruction.getFunction().getName());
            if (name.endsWith(TESTS_SUBTYPES)) {
              Patch.SUBTYPE_TESTS.recordMatch();
              tested.add(name.substring(0, name.length() - TESTS_SUBTYPES.length()));
            } else if (name.equals(GETS_ARRAY_CLASS)
                && instruction.getPrevious() instanceof WasmGetGlobal item) {
              Patch.ARRAY_CLASS_LOOKUPS.recordMatch();
              classesWithSubtypeTest.add(item.getGlobal());
            }
          }

          @Override
          public void visit(WasmGetGlobal instruction) {
            referencedClasses.add(instruction.getGlobal());
          }

          @Override
          @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
          public void visit(WasmStructGet instruction) {
            if (instruction.getType() == classInfo) {
              readFields.add(instruction.getFieldIndex());
            }
          }
        };
    for (WasmFunction function : module.functions) {
      if (function != module.getStartFunction()) {
        inCode.visitMany(function.getBody());
      }
    }
    for (String name : compiled.getReachableClasses()) {
      if (!isTested(compiled.getClassSource(), name, tested)) {
        WasmGlobal pointer = pointer(context, name);
        if (!referencedClasses.contains(pointer)) {
          uninitializedClasses.add(pointer);
        }
        if (name.contains(LAMBDA)) {
          Patch.LAMBDA_CLASSES.recordMatch();
          anonymousLambdas.add(pointer);
        }
      }
    }
  }

  private static WasmGlobal pointer(WasmGCCodeGenContext context, String name) {
    return context.classInfoProvider().getClassInfo(ValueType.object(name)).getPointer();
  }

  private static boolean isTested(ClassReaderSource classes, String name, Set<String> tested) {
    ClassReader type = classes.get(name);
    return type == null
        || type.hasModifier(ElementModifier.ENUM)
        || tested.contains(name) && !name.equals(OBJECT)
        || type.getInterfaces().stream().anyMatch(one -> isTested(classes, one, tested))
        || type.getParent() != null && isTested(classes, type.getParent(), tested);
  }

  /** Removes unnecessary instructions from the start function, three instructions at a time. */
  private void trimStartFunction() {
    WasmInstruction at = start.getFirst();
    while (at != null) {
      at = removeClassInitialization(at);
      WasmInstruction second = at.getNext();
      WasmInstruction third = second == null ? null : second.getNext();
      WasmInstruction next = second;
      if (at instanceof WasmGetGlobal target
          && third != null
          && isRemovable(target, second, third)) {
        next = third.getNext();
        at.delete();
        second.delete();
        third.delete();
      }
      at = next;
    }
  }

  /**
   * Removes the four instructions that initialize a class, as long as the class needs no
   * initialization. Returns the first remaining instruction.
   */
  private WasmInstruction removeClassInitialization(WasmInstruction first) {
    WasmInstruction at = first;
    while (at instanceof WasmGetGlobal target
        && uninitializedClasses.contains(target.getGlobal())
        && at.getNext() instanceof WasmInt32Constant tag
        && tag.getNext() instanceof WasmInt32Constant flags
        && flags.getNext() instanceof WasmCall call
        && FILLS_CLASS.equals(call.getFunction().getName())) {
      Patch.CLASS_INITIALIZATIONS.recordMatch();
      WasmInstruction next = call.getNext();
      List.of(at, tag, flags, call).forEach(WasmInstruction::delete);
      at = next;
    }
    return at;
  }

  @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
  private boolean isRemovable(WasmGetGlobal target, WasmInstruction value, WasmInstruction last) {
    WasmGlobal global = target.getGlobal();
    if (last instanceof WasmStructSet set) {
      if (set.getType() == classInfo) {
        return !readFields.contains(set.getFieldIndex())
            || set.getFieldIndex() == table && !isArrayClass(global)
            || set.getFieldIndex() == subtypeTest && !classesWithSubtypeTest.contains(global);
      }
      return isTable(global) && recordTableEntry(global, set.getFieldIndex(), value);
    }
    if (last instanceof WasmCall call
        && FILLS_OBJECT_TABLE.equals(call.getFunction().getName())
        && value instanceof WasmGetGlobal owner) {
      fillAsObject(global, call.getFunction());
      recordTableEntry(global, 0, owner);
      if (isArrayClass(owner.getGlobal())) {
        Patch.ARRAY_CLASSES.recordMatch();
        target.insertPrevious(new WasmGetGlobal(owner.getGlobal()));
        target.insertPrevious(new WasmGetGlobal(global));
        target.insertPrevious(new WasmStructSet(classInfo, table));
      }
      return true;
    }
    return false;
  }

  /** Returns true for an array class. Only arrays are instantiated from their class object. */
  private static boolean isArrayClass(WasmGlobal classInfo) {
    return classInfo.getName().startsWith(ARRAY);
  }

  private static boolean isTable(WasmGlobal global) {
    return global.getInitialValue().getFirst() instanceof WasmStructNewDefault;
  }

  private boolean recordTableEntry(WasmGlobal table, int field, WasmInstruction value) {
    Supplier<WasmInstruction> copy;
    if (value instanceof WasmFunctionReference reference) {
      copy = () -> new WasmFunctionReference(reference.getFunction());
    } else if (value instanceof WasmGetGlobal get) {
      WasmGlobal owner = anonymousLambdas.contains(get.getGlobal()) ? objectClass : get.getGlobal();
      copy = () -> new WasmGetGlobal(owner);
    } else {
      return false;
    }
    tables.computeIfAbsent(table, _ -> new TreeMap<>()).put(field, copy);
    return true;
  }

  /**
   * Copies the methods of {@code Object} into a table. The given function sets these methods one by
   * one.
   */
  private void fillAsObject(WasmGlobal table, WasmFunction function) {
    for (WasmInstruction one : function.getBody()) {
      if (one instanceof WasmStructSet set
          && set.getPrevious() instanceof WasmFunctionReference reference) {
        Patch.OBJECT_METHOD_TABLES.recordMatch();
        recordTableEntry(table, set.getFieldIndex(), reference);
      }
    }
  }

  private void fill(WasmGlobal table, SortedMap<Integer, Supplier<WasmInstruction>> values) {
    WasmStructure type = ((WasmStructNewDefault) table.getInitialValue().getFirst()).getType();
    table.getInitialValue().clear();
    for (int i = 0; i < type.getFields().size(); i++) {
      WasmType.Reference field = (WasmType.Reference) type.getFields().get(i).getUnpackedType();
      table.getInitialValue().add(values.getOrDefault(i, () -> new WasmNullConstant(field)).get());
    }
    table.getInitialValue().add(new WasmStructNew(type));
  }
}
