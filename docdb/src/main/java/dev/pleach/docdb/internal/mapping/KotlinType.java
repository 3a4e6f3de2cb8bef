package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.TypedValue;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts the types of Kotlin's standard library whose fields do not show their meaning. The
 * classes are found by name, because Kotlin is no dependency.
 *
 * <p>An instant, a UUID and an unsigned number are stored like their Java counterparts. Earlier
 * releases stored their fields and their signed bits, and these forms are read too. A duration is
 * stored as Kotlin's own {@code long}, which stored data could not distinguish from milliseconds.
 */
public enum KotlinType {
  INSTANT("kotlin.time.Instant", "", 0),
  UUID("kotlin.uuid.Uuid", "", 0),
  DURATION("kotlin.time.Duration", "-UwyO8pc", Long.SIZE),
  UBYTE("kotlin.UByte", "-w2LRezQ", Byte.SIZE),
  USHORT("kotlin.UShort", "-Mh2AYeg", Short.SIZE),
  UINT("kotlin.UInt", "-pVg5ArA", Integer.SIZE),
  ULONG("kotlin.ULong", "-s-VKNKU", Long.SIZE);

  /** Kotlin counts a longer duration, of about 146 years, in milliseconds. */
  private static final long NANOS_MAX = 4_611_686_018_426_999_999L;

  private static final Map<String, KotlinType> BY_CLASS_NAME = new HashMap<>();

  static {
    for (KotlinType type : values()) {
      BY_CLASS_NAME.put(type.className, type);
    }
  }

  private final String className;

  /** The hash of a value class, which Kotlin appends to the name of a getter of that class. */
  private final String getterSuffix;

  private final int bits;

  KotlinType(String className, String getterSuffix, int bits) {
    this.className = className;
    this.getterSuffix = getterSuffix;
    this.bits = bits;
  }

  public static @Nullable KotlinType of(Class<?> type) {
    return BY_CLASS_NAME.get(type.getName());
  }

  /**
   * Returns the value class of a property whose field the compiler has given a primitive type. An
   * id keeps its bits, because another stored value would name another document.
   */
  static Optional<Class<?>> declaredClassOf(Field field) {
    if (!field.getType().isPrimitive() || field.getName().matches("_?id")) {
      return Optional.empty();
    }
    for (Method method : field.getDeclaringClass().getDeclaredMethods()) {
      for (KotlinType type : values()) {
        if (type.isValueClass()
            && method.getName().contains(type.getterSuffix)
            && IgnoredFields.isGetter(method, field.getName())) {
          try {
            return Optional.of(
                Class.forName(type.className, false, field.getDeclaringClass().getClassLoader()));
          } catch (ClassNotFoundException e) {
            throw type.inaccessible(e);
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Converts an object of this type, or the primitive value of its field. */
  public Value toValue(Object object) {
    return switch (this) {
      case INSTANT -> TypedValue.date(Instant.parse(object.toString()));
      case UUID -> TypedValue.uuid(java.util.UUID.fromString(object.toString()));
      case DURATION -> Value.of(bitsOf(object));
      case UBYTE, USHORT, UINT, ULONG ->
          ValueConverter.of(BigInteger.valueOf(bitsOf(object)).mod(BigInteger.ONE.shiftLeft(bits)));
    };
  }

  /** Returns the bits of a value class, or of the primitive value of its field. */
  public static long bitsOf(Object object) {
    return ((Number) (object instanceof Number ? object : KotlinValueClasses.unbox(object)))
        .longValue();
  }

  /** Returns the primitive value of a value class, or empty if the stored value does not fit. */
  private Optional<Object> readPrimitive(Value value) {
    return ObjectReader.bigInteger(value)
        .filter(
            number ->
                number.bitLength() < bits
                    || (this != DURATION && number.signum() > 0 && number.bitLength() == bits))
        .map(
            number ->
                switch (bits) {
                  case Byte.SIZE -> (Object) number.byteValue();
                  case Short.SIZE -> (Object) number.shortValue();
                  case Integer.SIZE -> (Object) number.intValue();
                  default -> (Object) number.longValue();
                });
  }

  /** Returns an object of the Kotlin class, or empty if the stored value does not fit. */
  Optional<Object> read(Class<?> type, Value value) {
    return isValueClass()
        ? readPrimitive(value).map(primitive -> call(type, null, "box-impl", primitive))
        : readJavaObject(value).map(object -> parse(type, object.toString()));
  }

  private Optional<?> readJavaObject(Value value) {
    if (this == INSTANT) {
      return TypedValue.instant(value)
          .or(
              () ->
                  field(value, "epochSeconds")
                      .filter(seconds -> Math.abs(seconds / 2) < Instant.MAX.getEpochSecond() / 2)
                      .flatMap(
                          seconds ->
                              field(value, "nanosecondsOfSecond")
                                  .map(nanos -> Instant.ofEpochSecond(seconds, nanos))));
    }
    return TypedValue.uuid(value)
        .or(
            () ->
                field(value, "mostSignificantBits")
                    .flatMap(
                        high ->
                            field(value, "leastSignificantBits").map(low -> new UUID(high, low))));
  }

  private static Optional<Long> field(Value object, String name) {
    return FieldPath.child(object, name).flatMap(TypedValue::exactLong);
  }

  /** Returns true if earlier releases stored some values of a class in another form. */
  public static boolean hasFormerForm(Class<?> type) {
    return of(type) != null && of(type) != DURATION;
  }

  public String className() {
    return className;
  }

  /** Returns true if a field of this value class has the given primitive type. */
  public boolean isCompiledTo(Class<?> type) {
    return Map.of(
                byte.class,
                Byte.SIZE,
                short.class,
                Short.SIZE,
                int.class,
                Integer.SIZE,
                long.class,
                Long.SIZE)
            .getOrDefault(type, -1)
        == bits;
  }

  private boolean isValueClass() {
    return bits > 0;
  }

  /** Returns true if a stored value is the form in which an earlier release stored a value. */
  static boolean isFormerForm(Value stored, Value current) {
    for (KotlinType type : values()) {
      Optional<Value> converted =
          !type.isValueClass()
              ? type.readJavaObject(stored).map(type::toValue)
              : stored instanceof Value.Int
                  ? type.readPrimitive(stored).map(type::toValue)
                  : Optional.empty();
      if (converted.equals(Optional.of(current))) {
        return true;
      }
    }
    return false;
  }

  /** Converts a Java duration to Kotlin's form, in which the lowest bit selects the unit. */
  public static Value durationToValue(Duration duration) {
    if (duration.abs().compareTo(Duration.ofNanos(NANOS_MAX)) > 0) {
      throw new InvalidDocumentException(
          "the operand " + duration + " exceeds 146 years; pass a kotlin.time.Duration");
    }
    return Value.of(duration.toNanos() << 1);
  }

  public static Duration toJavaDuration(Object duration) {
    long raw = bitsOf(duration);
    return (raw & 1) == 0 ? Duration.ofNanos(raw >> 1) : Duration.ofMillis(raw >> 1);
  }

  private Object parse(Class<?> type, String text) {
    try {
      Object companion = Objects.requireNonNull(type.getField("Companion").get(null));
      return call(companion.getClass(), companion, "parse", text);
    } catch (ReflectiveOperationException e) {
      throw inaccessible(e);
    }
  }

  private Object call(Class<?> owner, @Nullable Object receiver, String name, Object argument) {
    try {
      for (Method method : owner.getMethods()) {
        if (method.getName().equals(name) && method.getParameterCount() == 1) {
          return Objects.requireNonNull(method.invoke(receiver, argument));
        }
      }
      throw new NoSuchMethodException(name);
    } catch (ReflectiveOperationException e) {
      throw inaccessible(e);
    }
  }

  private InvalidDocumentException inaccessible(ReflectiveOperationException cause) {
    return new InvalidDocumentException(
        "cannot create a " + className + "; register a converter in a Mapping: " + cause);
  }
}
