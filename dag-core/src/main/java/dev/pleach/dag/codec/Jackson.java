package dev.pleach.dag.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORFactoryBuilder;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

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

  /** True since Jackson 2.20. Most releases of Spring Boot 3 select an earlier version. */
  private static final boolean REPORTS_SIMPLE_VALUES = reportsSimpleValues();

  static final CBORFactory FACTORY = createFactory();

  private Jackson() {}

  private static CBORFactory createFactory() {
    try {
      CBORFactory factory =
          builder()
              .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
              .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
              .streamReadConstraints(constraints())
              .build();
      // Jars of different versions may fail only when they create a generator.
      factory.createGenerator(new ByteArrayOutputStream()).close();
      return factory;
    } catch (LinkageError | IOException e) {
      // An exception would be mistaken for malformed input by the callers.
      throw new LinkageError(
          "Jackson "
              + new JsonFactory().version()
              + " cannot be used by Pleach: use jackson-core and jackson-dataformat-cbor in the same"
              + " version, 2.15 or later; with Spring Boot 3, set the property jackson-bom.version",
          e);
    }
  }

  /** Lengths are bounded by the input, which is in memory and has a checked length. */
  private static StreamReadConstraints constraints() {
    StreamReadConstraints.Builder limits =
        StreamReadConstraints.builder()
            .maxNestingDepth(NESTING_MAX)
            .maxStringLength(Integer.MAX_VALUE)
            .maxNumberLength(NUMBER_BYTES_MAX);
    try {
      return limits.maxNameLength(Integer.MAX_VALUE).build();
    } catch (NoSuchMethodError e) {
      return limits.build(); // Jackson 2.15 does not limit the length of names.
    }
  }

  private static CBORFactoryBuilder builder() {
    CBORFactoryBuilder builder = CBORFactory.builder();
    return REPORTS_SIMPLE_VALUES ? enableSimpleValues(builder) : builder;
  }

  private static CBORFactoryBuilder enableSimpleValues(CBORFactoryBuilder builder) {
    return builder
        .enable(CBORParser.Feature.READ_UNDEFINED_AS_EMBEDDED_OBJECT)
        .enable(CBORParser.Feature.READ_SIMPLE_VALUE_AS_EMBEDDED_OBJECT);
  }

  private static boolean reportsSimpleValues() {
    try {
      CBORFactoryBuilder unused = enableSimpleValues(CBORFactory.builder());
      return true;
    } catch (LinkageError e) {
      return false;
    }
  }

  /**
   * Returns true if an older Jackson presents undefined as null, or a simple value as an integer.
   * The reader must reject such a token, so that all peers accept the same input.
   */
  static boolean isMisreadSimpleValue(CBORParser parser, byte[] input) {
    if (REPORTS_SIMPLE_VALUES
        || !(parser.hasToken(JsonToken.VALUE_NULL)
            || parser.hasToken(JsonToken.VALUE_NUMBER_INT))) {
      return false;
    }
    int initialByte = input[(int) parser.currentTokenLocation().getByteOffset()] & 0xff;
    return initialByte >= 0xe0 && initialByte != 0xf6; // Major type 7, except for null.
  }
}
