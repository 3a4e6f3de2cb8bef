package dev.pleach.browser.build;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;

/** Merges functions that compile to identical bytes. */
final class FunctionDeduplicator extends WasmDefaultInstructionVisitor {
  private final Map<WasmFunction, WasmFunction> replacements = new HashMap<>();

  private FunctionDeduplicator() {}

  /**
   * Replaces all identical functions by one of them.
   *
   * @param bodies the encoded body of each function that is not imported, in the module's order
   * @return false if there are no identical functions
   */
  static boolean merge(WasmModule module, List<byte[]> bodies) {
    FunctionDeduplicator functions = new FunctionDeduplicator();
    Map<List<Object>, WasmFunction> byBody = new HashMap<>();
    Iterator<byte[]> next = bodies.iterator();
    for (WasmFunction function : module.functions) {
      if (function.getImportName() == null) {
        List<Object> body = List.of(function.getType(), ByteBuffer.wrap(next.next()));
        WasmFunction first = byBody.putIfAbsent(body, function);
        if (first != null && function.getExportName() == null) {
          Patch.DUPLICATE_FUNCTIONS.recordMatch();
          functions.replacements.put(function, first);
        }
      }
    }
    functions.replaceIn(module);
    return !functions.replacements.isEmpty();
  }

  private void replaceIn(WasmModule module) {
    module.functions.forEach(function -> visitMany(function.getBody()));
    module.globals.forEach(global -> visitMany(global.getInitialValue()));
    DeadCodeEliminator.removeUnreachable(module);
  }

  @Override
  public void visit(WasmCall instruction) {
    WasmFunction function = instruction.getFunction();
    instruction.setFunction(replacements.getOrDefault(function, function));
  }

  @Override
  public void visit(WasmFunctionReference instruction) {
    WasmFunction function = instruction.getFunction();
    instruction.setFunction(replacements.getOrDefault(function, function));
  }
}
