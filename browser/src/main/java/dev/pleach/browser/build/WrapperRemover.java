package dev.pleach.browser.build;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetLocal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmSetLocal;
import org.teavm.backend.wasm.model.instruction.WasmTeeLocal;

/**
 * Removes wrapper functions, which cast their first parameter and call another function. TeaVM
 * generates a wrapper for each overriding method. If only the wrapper calls the method, the method
 * can cast the receiver itself.
 */
final class WrapperRemover {
  private static final int CASTS_MAX = 2;

  private final Map<WasmFunction, Integer> uses = new HashMap<>();
  private final Map<WasmFunction, WasmFunction> wrapped = new LinkedHashMap<>();
  private final Set<WasmFunction> inner = new HashSet<>();

  private WrapperRemover() {}

  static void removeFrom(WasmModule module) {
    WrapperRemover wrappers = new WrapperRemover();
    wrappers.visitAll(module, wrappers.counter());
    for (WasmFunction function : module.functions) {
      wrappers.find(function);
    }
    wrappers.wrapped.forEach(WrapperRemover::moveCastIntoMethod);
    wrappers.visitAll(module, wrappers.replacement());
  }

  private void visitAll(WasmModule module, WasmDefaultInstructionVisitor visitor) {
    for (WasmFunction function : module.functions) {
      visitor.visitMany(function.getBody());
    }
    for (WasmGlobal global : module.globals) {
      visitor.visitMany(global.getInitialValue());
    }
  }

  private WasmDefaultInstructionVisitor counter() {
    return new WasmDefaultInstructionVisitor() {
      @Override
      public void visit(WasmCall instruction) {
        uses.merge(instruction.getFunction(), 1, Integer::sum);
      }

      @Override
      public void visit(WasmFunctionReference instruction) {
        uses.merge(instruction.getFunction(), 1, Integer::sum);
      }
    };
  }

  private WasmDefaultInstructionVisitor replacement() {
    return new WasmDefaultInstructionVisitor() {
      @Override
      public void visit(WasmFunctionReference instruction) {
        WasmFunction inner = wrapped.get(instruction.getFunction());
        if (inner != null) {
          instruction.setFunction(inner);
        }
      }
    };
  }

  private static boolean isImportedOrExported(WasmFunction function) {
    return function.getExportName() != null || function.getImportName() != null;
  }

  @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
  private void find(WasmFunction function) {
    List<WasmInstruction> body = new ArrayList<>();
    function.getBody().forEach(body::add);
    int parameters = function.getType().getParameterTypes().size();
    boolean isWrapper =
        parameters > 0
            && body.size() == parameters + 2
            && body.get(1) instanceof WasmCast
            && body.get(parameters + 1) instanceof WasmCall call
            && uses.getOrDefault(call.getFunction(), 0) == 1
            && call.getFunction() != function
            && !isImportedOrExported(call.getFunction())
            && !isImportedOrExported(function)
            && !wrapped.containsKey(call.getFunction())
            && !inner.contains(function);
    for (int i = 0; isWrapper && i < parameters; i++) {
      isWrapper =
          body.get(i == 0 ? 0 : i + 1) instanceof WasmGetLocal get
              && get.getLocal() == function.getLocalVariables().get(i);
    }
    if (isWrapper) {
      Patch.WRAPPERS.recordMatch();
      WasmFunction called = ((WasmCall) body.get(parameters + 1)).getFunction();
      wrapped.put(function, called);
      inner.add(called);
    }
  }

  private static void moveCastIntoMethod(WasmFunction wrapper, WasmFunction inner) {
    WasmCast cast = (WasmCast) wrapper.getBody().getFirst().getNext();
    WasmLocal object = inner.getLocalVariables().get(0);
    List<WasmGetLocal> reads = new ArrayList<>();
    List<WasmInstruction> writes = new ArrayList<>();
    new WasmDefaultInstructionVisitor() {
      @Override
      @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
      public void visit(WasmGetLocal instruction) {
        if (instruction.getLocal() == object) {
          reads.add(instruction);
        }
      }

      @Override
      @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
      public void visit(WasmSetLocal instruction) {
        if (instruction.getLocal() == object) {
          writes.add(instruction);
        }
      }

      @Override
      @SuppressWarnings("ReferenceEquality") // The nodes of a module are unique objects.
      public void visit(WasmTeeLocal instruction) {
        if (instruction.getLocal() == object) {
          writes.add(instruction);
        }
      }
    }.visitMany(inner.getBody());
    inner.setType(wrapper.getType());
    object.setType(wrapper.getLocalVariables().get(0).getType());
    if (writes.isEmpty() && reads.size() <= CASTS_MAX) {
      reads.forEach(read -> read.insertNext(new WasmCast(cast.getTargetType())));
      return;
    }
    WasmLocal casted = new WasmLocal(cast.getTargetType(), object.getName());
    inner.add(casted);
    reads.forEach(read -> read.setLocal(casted));
    for (WasmInstruction write : writes) {
      if (write instanceof WasmSetLocal set) {
        set.setLocal(casted);
      } else {
        ((WasmTeeLocal) write).setLocal(casted);
      }
    }
    WasmInstruction first = inner.getBody().getFirst();
    first.insertPrevious(new WasmGetLocal(object));
    first.insertPrevious(new WasmCast(cast.getTargetType()));
    first.insertPrevious(new WasmSetLocal(casted));
  }
}
