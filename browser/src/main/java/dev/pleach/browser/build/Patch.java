package dev.pleach.browser.build;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The changes to TeaVM's output that depend on a generated name or on an instruction pattern. The
 * build fails if a patch matches nothing, because an update of TeaVM would otherwise disable the
 * patch unnoticed. The matches are static because TeaVM creates {@link Plugin}. Not thread-safe.
 */
enum Patch {
  ALLOCATIONS,
  ARRAY_CLASSES,
  ARRAY_CLASS_LOOKUPS,
  CLASS_INITIALIZATIONS,
  CLASS_LITERAL_NULL_CHECKS,
  DEBUG_LOGGING,
  DUPLICATE_FUNCTIONS,
  DUPLICATE_TYPES,
  JS_BODIES,
  LAMBDA_CLASSES,
  MONITORS,
  NULL_CHECKS,
  OBJECT_METHOD_TABLES,
  RUNTIME_SECTIONS,
  SHORT_LIVED_VARIABLES,
  STACKLESS_EXCEPTIONS,
  SUBTYPE_TESTS,
  UNICODE_TABLES,
  WRAPPERS;

  private static final Set<Patch> UNMATCHED = EnumSet.allOf(Patch.class);

  void recordMatch() {
    UNMATCHED.remove(this);
  }

  /** Returns an error message for each patch that has matched nothing. */
  static List<String> describeUnmatched() {
    return UNMATCHED.stream()
        .map(
            patch ->
                "Patch."
                    + patch
                    + " matched nothing in TeaVM's output: adapt or remove the code that uses"
                    + " this constant")
        .toList();
  }
}
