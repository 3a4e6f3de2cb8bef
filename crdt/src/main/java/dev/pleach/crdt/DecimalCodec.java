package dev.pleach.crdt;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import java.math.BigDecimal;

/**
 * Delegates to the codec of the same name in {@code dev.pleach.dag}.
 *
 * @deprecated use {@code dev.pleach.dag.DecimalCodec}
 * @hidden
 */
@InternalApi
@Deprecated
public final class DecimalCodec {
  public static final int DIGITS_MAX = dev.pleach.dag.DecimalCodec.DIGITS_MAX;
  public static final int SCALE_MIN = dev.pleach.dag.DecimalCodec.SCALE_MIN;
  public static final int SCALE_MAX = dev.pleach.dag.DecimalCodec.SCALE_MAX;

  private DecimalCodec() {}

  /** Encodes a decimal. */
  public static Value encode(BigDecimal decimal) {
    return dev.pleach.dag.DecimalCodec.encode(decimal);
  }

  /** Returns true if a value is a valid encoding of a decimal. */
  public static boolean isValid(Value content) {
    return dev.pleach.dag.DecimalCodec.isValid(content);
  }

  /** Decodes a valid encoding. */
  public static BigDecimal decode(Value content) {
    return dev.pleach.dag.DecimalCodec.decode(content);
  }

  /** Compares two encoded decimals by numeric value. */
  public static int compare(Value left, Value right) {
    return dev.pleach.dag.DecimalCodec.compare(left, right);
  }
}
