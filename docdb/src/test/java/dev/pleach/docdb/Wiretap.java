package dev.pleach.docdb;

import dev.pleach.port.Batch;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Records every byte that a node writes to its store, sends or receives. Thread-safe. */
final class Wiretap {
  /**
   * The maximum nesting depth of deflated data. Deflated data may contain deflated data, such as
   * pack rows in a response.
   */
  private static final int DEPTH_MAX = 2;

  private final List<byte[]> stored = Collections.synchronizedList(new ArrayList<>());
  private final List<byte[]> heard = Collections.synchronizedList(new ArrayList<>());

  Store on(Store store) {
    return on(
        Store.class,
        store,
        call -> {
          if (call instanceof Batch batch) {
            keep(batch);
          }
          return call;
        });
  }

  Transport on(Transport transport) {
    return on(
        Transport.class,
        transport,
        call -> call instanceof TransportListener listener ? on(listener) : call);
  }

  private TransportListener on(TransportListener listener) {
    return connection ->
        on(
            ConnectionListener.class,
            listener.connected(on(Connection.class, connection, this::frame)),
            this::frame);
  }

  private Object frame(Object call) {
    if (call instanceof byte[] frame) {
      heard.add(frame.clone());
    }
    return call;
  }

  /**
   * Wraps a returned broadcaster, because messages that are not stored use the broadcaster instead
   * of a connection.
   */
  private Object carried(Object result) {
    return result instanceof Optional<?> found && found.orElse(null) instanceof Broadcaster carrier
        ? Optional.of(on(Broadcaster.class, carrier, this::frame))
        : result;
  }

  /**
   * Returns a proxy that forwards all calls, after replacing each argument with the result of the
   * given function.
   */
  private <T> T on(Class<T> port, T inner, UnaryOperator<Object> argument) {
    InvocationHandler passing =
        (self, method, arguments) -> {
          Object[] passed = arguments == null ? new Object[0] : arguments.clone();
          for (int i = 0; i < passed.length; i++) {
            passed[i] = argument.apply(passed[i]);
          }
          try {
            return carried(method.invoke(inner, passed));
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, passing));
  }

  private void keep(Batch batch) {
    batch.blocks().forEach(signed -> stored.add(signed.block().bytes()));
    batch
        .indexRows()
        .forEach(
            row -> {
              stored.add(row.key().clone());
              row.value().ifPresent(value -> stored.add(value.clone()));
            });
    batch
        .states()
        .forEach(
            state -> {
              stored.add(state.name().getBytes(StandardCharsets.UTF_8));
              state.value().ifPresent(value -> stored.add(value.clone()));
            });
  }

  /** Returns the labels of the markers that the node has stored, in plain or deflated form. */
  Set<String> stored(Planted planted) {
    return found(stored, planted);
  }

  /**
   * Returns the labels of the markers that the node has sent or received, in plain or deflated
   * form.
   */
  Set<String> heard(Planted planted) {
    return found(heard, planted);
  }

  private static Set<String> found(List<byte[]> all, Planted planted) {
    Map<ByteBuffer, byte[]> different = new HashMap<>();
    List.copyOf(all).forEach(bytes -> different.put(ByteBuffer.wrap(bytes), bytes));
    Set<String> found = new TreeSet<>();
    Inflater inflater = new Inflater(true);
    different.values().forEach(bytes -> look(bytes, planted, 0, inflater, found));
    inflater.end();
    return found;
  }

  private static void look(
      byte[] bytes, Planted planted, int depth, Inflater inflater, Set<String> found) {
    found.addAll(planted.in(bytes));
    for (int from = 0; depth < DEPTH_MAX && from + Planted.BYTES_MIN / 2 < bytes.length; from++) {
      byte[] inflated = inflated(bytes, from, inflater);
      if (inflated.length >= Planted.BYTES_MIN) {
        look(inflated, planted, depth + 1, inflater, found);
      }
    }
  }

  /**
   * Inflates the data that starts at the given offset. Returns an empty array if no complete
   * deflate stream starts at the offset.
   */
  private static byte[] inflated(byte[] bytes, int from, Inflater inflater) {
    inflater.reset();
    inflater.setInput(bytes, from, bytes.length - from);
    byte[] out = new byte[64];
    int length = 0;
    try {
      int more = inflater.inflate(out);
      while (more > 0) {
        length += more;
        out = length == out.length ? Arrays.copyOf(out, 2 * length) : out;
        more = inflater.inflate(out, length, out.length - length);
      }
    } catch (DataFormatException e) {
      return new byte[0];
    }
    return inflater.finished() ? Arrays.copyOf(out, length) : new byte[0];
  }
}
