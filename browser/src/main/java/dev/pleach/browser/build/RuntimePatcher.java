package dev.pleach.browser.build;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Adapts TeaVM's JavaScript runtime to bundlers and to a Content-Security-Policy without {@code
 * unsafe-eval}. The result compiles no strings, imports no modules, and does not detect Node.
 */
final class RuntimePatcher {
  private static final String RUNTIME = "org/teavm/backend/wasm/wasm-gc-module-runtime.js";
  private static final List<String> FORBIDDEN =
      List.of("new Function", "eval(", "import(", "process");

  private static final String GLOBALS =
      """
      function getGlobalName(name) {
        return globalThis[name];
      }
      function setGlobalName(name, value) {
        globalThis[name] = value;
      }
      """;

  /**
   * Every export and every callback of Java is called through this code. engine.js sets {@code
   * imports.guard} to detect stack overflows and traps, which Java code cannot catch.
   */
  private static final String CALLS_TO_JAVA =
      """
        function defineFunction(fn, vararg) {
          const invoke = args => vararg ? fn(...args.splice(0, fn.length - 1), args) : fn(...args);
          return (...args) => {
            try {
              return imports.guard ? imports.guard(invoke, args) : invoke(args);
            } catch (e) {
              rethrowJavaAsJs(e);
            }
          };
        }
        function renameConstructor(name, constructor) {
          return Object.defineProperty(constructor, "name", { value: name });
        }
      """;

  private static final String METHODS =
      """
          defineMethod(cls, name, fn, vararg) {
            const call = defineFunction(fn, vararg);
            cls.prototype[name] = function(...args) {
              return call(this, ...args);
            };
          },
      """;

  private static final String CALLS_TO_JAVASCRIPT =
      """
        const variadicImports = {
          createFunction(...source) {
            const fn = jsBodies.get(source.join());
            if (!fn) {
              throw new Error("pleach.wasm and runtime.js are from different builds: "
                + "deploy all files of the package together, and reload the page");
            }
            return fn;
          },
          callFunction(fn, ...args) {
            try {
              return fn(...args);
            } catch (e) {
              rethrowJsAsJava(e);
            }
          },
          callMethod(instance, method, ...args) {
            try {
              return (instance === null ? globalThis : instance)[method](...args);
            } catch (e) {
              rethrowJsAsJava(e);
            }
          },
          construct(constructor, ...args) {
            try {
              return new constructor(...args);
            } catch (e) {
              rethrowJsAsJava(e);
            }
          },
          arrayOf: (...elements) => elements
        };
        for (const [name, fn] of Object.entries(variadicImports)) {
          for (let arity = 0; arity < 32; ++arity) {
            imports.teavmJso[name + arity] = fn;
          }
        }
      }
      """;

  private static final String NO_IMPORT =
      "Promise.reject(new Error(\"Pleach's runtime does not import modules\"))";

  private final StringBuilder script;

  private RuntimePatcher(String original) {
    script = new StringBuilder(original);
  }

  /** Returns the runtime that TeaVM provides. */
  static String readOriginal() throws IOException {
    try (InputStream runtime = RuntimePatcher.class.getClassLoader().getResourceAsStream(RUNTIME)) {
      return new String(runtime.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /**
   * Returns the patched runtime.
   *
   * @param bodies the functions that the module requests from the runtime
   * @throws IllegalStateException if a patch does not match exactly once, or if the runtime has
   *     further code that needs a patch
   */
  static String patch(String original, List<JsBody> bodies) {
    RuntimePatcher patcher = new RuntimePatcher(original);
    patcher.replaceRange("function getGlobalName(", "function defaults(", GLOBALS);
    patcher.replaceRange("  function defineFunction(", "  imports.teavmJso = {", CALLS_TO_JAVA);
    patcher.replaceRange("    defineMethod(", "    defineStaticMethod(", METHODS);
    patcher.replaceRange(
        "  function wrapCallFromJavaToJs(", "function wrapImport(", CALLS_TO_JAVASCRIPT);
    // Bundlers such as Next.js define "process" in a page. Node passes the module as bytes.
    patcher.replace("options.nodejs || typeof process !== \"undefined\"", "false");
    // Bundlers warn about these imports, which are never reached.
    patcher.replace("import(\"node:fs/promises\")", NO_IMPORT);
    patcher.replace("import(module)", NO_IMPORT);
    patcher.replace("import(pathToJs)", NO_IMPORT);
    for (String text : FORBIDDEN) {
      if (patcher.script.indexOf(text) >= 0) {
        throw mismatch("still contains '" + text + "'");
      }
    }
    return "// TeaVM's runtime, modified for Pleach. See THIRD-PARTY.md.\n"
        + bodies.stream()
            .map(RuntimePatcher::mapEntry)
            .collect(Collectors.joining(",\n", "const jsBodies = new Map([\n", "\n]);\n"))
        + patcher.script;
  }

  /** Returns a function under its source text, which is how the module identifies the function. */
  private static String mapEntry(JsBody body) {
    String parameters = String.join(",", body.parameters());
    String key = parameters.isEmpty() ? body.script() : parameters + "," + body.script();
    return "  [%s, function(%s) { %s }]"
        .formatted(Json.write(Value.of(key)), parameters, body.script());
  }

  private void replace(String text, String replacement) {
    int start = indexOfUnique(text);
    script.replace(start, start + text.length(), replacement);
  }

  /** Replaces the code from {@code first} up to, but not including, {@code next}. */
  private void replaceRange(String first, String next, String replacement) {
    script.replace(indexOfUnique(first), indexOfUnique(next), replacement);
  }

  private int indexOfUnique(String text) {
    int index = script.indexOf(text);
    if (index < 0 || index != script.lastIndexOf(text)) {
      throw mismatch("does not contain '" + text + "' exactly once");
    }
    return index;
  }

  private static IllegalStateException mismatch(String problem) {
    return new IllegalStateException(
        "TeaVM's runtime " + problem + ": adapt RuntimePatcher to this version of TeaVM");
  }
}
