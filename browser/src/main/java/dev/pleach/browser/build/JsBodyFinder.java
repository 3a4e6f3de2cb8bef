package dev.pleach.browser.build;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.teavm.backend.wasm.generate.strings.WasmGCStringConstant;
import org.teavm.backend.wasm.generate.strings.WasmGCStringPool;
import org.teavm.backend.wasm.intrinsics.WasmGCCodeGenContext;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;

/**
 * Finds the JavaScript functions that a module creates from strings. For each function, the module
 * passes the parameter names and the script to an import of the runtime, as string constants.
 */
final class JsBodyFinder extends WasmDefaultInstructionVisitor {
  private static final String IMPORT_PREFIX = "createFunction";

  private final Map<WasmGlobal, String> constants;
  private final Set<JsBody> bodies = new LinkedHashSet<>();

  private JsBodyFinder(Map<WasmGlobal, String> constants) {
    this.constants = constants;
  }

  static List<JsBody> find(WasmGCCodeGenContext context) throws ReflectiveOperationException {
    Field pool = WasmGCStringPool.class.getDeclaredField("stringMap");
    pool.setAccessible(true);
    Map<WasmGlobal, String> constants = new HashMap<>();
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) pool.get(context.strings())).entrySet()) {
      constants.put(((WasmGCStringConstant) entry.getValue()).global, (String) entry.getKey());
    }
    JsBodyFinder finder = new JsBodyFinder(constants);
    context.module().functions.forEach(function -> finder.visitMany(function.getBody()));
    return List.copyOf(finder.bodies);
  }

  @Override
  public void visit(WasmCall call) {
    if (!String.valueOf(call.getFunction().getImportName()).startsWith(IMPORT_PREFIX)) {
      return;
    }
    int count = call.getFunction().getType().getParameterTypes().size();
    List<String> arguments = new ArrayList<>();
    WasmInstruction at = call;
    while (arguments.size() < count) {
      if (!(at.getPrevious() instanceof WasmCall conversion
          && conversion.getPrevious() instanceof WasmGetGlobal constant
          && constants.containsKey(constant.getGlobal()))) {
        throw new IllegalStateException(
            "an argument of " + IMPORT_PREFIX + " is not a string constant: adapt JsBodyFinder");
      }
      arguments.add(0, constants.get(constant.getGlobal()));
      at = constant;
    }
    bodies.add(new JsBody(arguments.subList(0, count - 1), arguments.get(count - 1)));
    Patch.JS_BODIES.recordMatch();
  }
}
