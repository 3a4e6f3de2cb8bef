package dev.pleach.dag.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;

/**
 * Provides the shared Jackson CBOR factory. The factory's limits are a fallback for the limits of
 * this package; strictness comes from re-encoding and comparing.
 *
 * <p>Keys are neither interned nor stored in Jackson's symbol table. Untrusted peers choose the
 * keys, and the table is shared by all parsers and rejects keys that collide under its random seed.
 * With the table, the result of decoding would depend on randomness and on earlier input.
 */
final class Jackson {
  /** The maximum nesting depth that the library accepts. Callers apply stricter limits. */
  static final int NESTING_MAX = 256;

  /**
   * The maximum length of a bignum. Bignums are always rejected, but the library builds the number
   * before the reader can see its tag.
   */
  private static final int NUMBER_BYTES_MAX = 64;

  static final CBORFactory FACTORY =
      CBORFactory.builder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          // Otherwise these would be read as null and as integers.
          .enable(CBORParser.Feature.READ_UNDEFINED_AS_EMBEDDED_OBJECT)
          .enable(CBORParser.Feature.READ_SIMPLE_VALUE_AS_EMBEDDED_OBJECT)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(NESTING_MAX)
                  // These lengths are bounded by the input, which is in memory and has a checked
                  // length.
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(NUMBER_BYTES_MAX)
                  .build())
          .build();

  private Jackson() {}
}
