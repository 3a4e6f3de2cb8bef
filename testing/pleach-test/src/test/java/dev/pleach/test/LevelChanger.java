package dev.pleach.test;

import dev.pleach.dag.SigningKey;
import dev.pleach.dag.sync.internal.FrameCodec;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Rewrites the HELLOs of one device, so that the device seems to use another protocol level. */
final class LevelChanger {
  /** The level follows the kind of the frame, the head of the list and the type of the message. */
  private static final int LEVEL_INDEX = 3;

  /** The number of levels by which the device is ahead of its peers; negative if it is behind. */
  int offset;

  int connections;

  /** Wraps the transport that the test network has given to a device. */
  @SuppressWarnings("unchecked") // The builder offers no way to replace a transport.
  void install(PleachOptions.Builder options) {
    try {
      Field field = PleachOptions.Builder.class.getDeclaredField("transports");
      field.setAccessible(true);
      ((List<Function<SigningKey, Transport>>) field.get(options))
          .replaceAll(factory -> factory.andThen(this::wrap));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private Transport wrap(Transport transport) {
    return new ForwardingTransport() {
      @Override
      public Transport inner() {
        return transport;
      }

      @Override
      public void start(TransportListener listener) {
        transport.start(
            connection -> {
              connections++;
              Connection outgoing =
                  changeFrames(Connection.class, connection, frame -> shift(frame, offset));
              return changeFrames(
                  ConnectionListener.class,
                  listener.connected(outgoing),
                  frame -> shift(frame, -offset));
            });
      }
    };
  }

  private static byte[] shift(byte[] frame, int levels) {
    byte[] changed = frame.clone();
    if (frame[0] == FrameCodec.KIND_WHOLE && frame[LEVEL_INDEX - 1] == 0) {
      changed[LEVEL_INDEX] = (byte) (Message.LEVEL + levels);
    }
    return changed;
  }

  private static <T> T changeFrames(Class<T> port, T inner, UnaryOperator<byte[]> change) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (_, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof byte[] frame) {
                arguments[0] = change.apply(frame);
              }
              return method.invoke(inner, arguments);
            }));
  }
}
