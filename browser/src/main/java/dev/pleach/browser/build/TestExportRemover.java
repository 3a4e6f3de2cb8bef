package dev.pleach.browser.build;

import java.util.Set;
import java.util.TreeSet;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmInt32Constant;
import org.teavm.backend.wasm.model.instruction.WasmSetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmUnreachable;

/**
 * Removes the exports that only tests call, and the code that only these exports reach. One
 * compilation therefore yields both the module for tests and the published module.
 */
final class TestExportRemover extends WasmDefaultInstructionVisitor {
  private final Set<String> remaining = new TreeSet<>(Set.of("randomCalls", "randomDocuments"));

  private TestExportRemover() {}

  static void removeFrom(WasmModule module) {
    TestExportRemover remover = new TestExportRemover();
    module.functions.forEach(function -> remover.visitMany(function.getBody()));
    if (!remover.remaining.isEmpty()) {
      throw new IllegalStateException(
          "the exports " + remover.remaining + " were not found: adapt TestExportRemover");
    }
    DeadCodeEliminator.removeUnreachable(module);
  }

  /** Matches the code that wraps a function for JavaScript, and stores the wrapper in an export. */
  @Override
  public void visit(WasmSetGlobal export) {
    if (export.getPrevious() instanceof WasmCall wrap
        && wrap.getPrevious() instanceof WasmInt32Constant isVariadic
        && isVariadic.getPrevious() instanceof WasmFunctionReference reference
        && remaining.remove(String.valueOf(export.getGlobal().getExportName()))) {
      export.getGlobal().setExportName(null);
      reference.getFunction().getBody().clear();
      reference.getFunction().getBody().add(new WasmUnreachable());
    }
  }
}
