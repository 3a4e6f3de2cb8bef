package dev.pleach.node.internal.text;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.NodeUrl;
import java.util.function.Supplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the addresses of the command line for picocli. */
public final class AddressConverters {
  private AddressConverters() {}

  /** Converts HOST:PORT. */
  public static final class ToHostPort implements ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String value) {
      return parse(() -> HostPort.parse(value));
    }
  }

  /** Converts a URL. */
  public static final class ToUrl implements ITypeConverter<NodeUrl> {
    @Override
    public NodeUrl convert(String value) {
      return parse(() -> NodeUrl.parse(value));
    }
  }

  /** Converts either a URL or HOST:PORT. */
  public static final class ToUrlOrHostPort implements ITypeConverter<NodeUrl> {
    @Override
    public NodeUrl convert(String value) {
      return parse(
          () -> value.contains("/") ? NodeUrl.parse(value) : NodeUrl.of(HostPort.parse(value)));
    }
  }

  private static <T> T parse(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (Failures.BadInputException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
