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
final class ByteRecorder {
  /**
   * The maximum nesting depth of deflated data. Deflated data may contain deflated data, such as
   * pack rows in a response.
   */
  private static final int MAX_DEFLATE_DEPTH = 2;

  private final List<byte[]> stored = Collections.synchronizedList(new ArrayList<>());
  private final List<byte[]> transmitted = Collections.synchronizedList(new ArrayList<>());

  Store wrap(Store store) {
    return wrap(
        Store.class,
        store,
        value -> {
          if (value instanceof Batch batch) {
            recordBatch(batch);
          }
          return value;
        });
  }

  Transport wrap(Transport transport) {
    return wrap(
        Transport.class,
        transport,
        value -> value instanceof TransportListener listener ? wrap(listener) : value);
  }

  private TransportListener wrap(TransportListener listener) {
    return connection ->
        wrap(
            ConnectionListener.class,
            listener.connected(wrap(Connection.class, connection, this::recordFrame)),
            this::recordFrame);
  }

  private Object recordFrame(Object value) {
    if (value instanceof byte[] frame) {
      transmitted.add(frame.clone());
    }
    return value;
  }

  /**
   * Wraps a returned broadcaster, because messages that are not stored use the broadcaster instead
   * of a connection.
   */
  private Object wrapBroadcaster(Object result) {
    return result instanceof Optional<?> found
            && found.orElse(null) instanceof Broadcaster broadcaster
        ? Optional.of(wrap(Broadcaster.class, broadcaster, this::recordFrame))
        : result;
  }

  /**
   * Returns a proxy that forwards all calls, after replacing each argument with the result of the
   * given function.
   */
  private <T> T wrap(Class<T> port, T delegate, UnaryOperator<Object> argumentMapper) {
    InvocationHandler handler =
        (self, method, arguments) -> {
          Object[] mappedArguments = arguments == null ? new Object[0] : arguments.clone();
          for (int i = 0; i < mappedArguments.length; i++) {
            mappedArguments[i] = argumentMapper.apply(mappedArguments[i]);
          }
          try {
            return wrapBroadcaster(method.invoke(delegate, mappedArguments));
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, handler));
  }

  private void recordBatch(Batch batch) {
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
  Set<String> storedMarkers(PlaintextMarkers markers) {
    return findMarkers(stored, markers);
  }

  /**
   * Returns the labels of the markers that the node has sent or received, in plain or deflated
   * form.
   */
  Set<String> transmittedMarkers(PlaintextMarkers markers) {
    return findMarkers(transmitted, markers);
  }

  private static Set<String> findMarkers(List<byte[]> recordings, PlaintextMarkers markers) {
    Map<ByteBuffer, byte[]> distinct = new HashMap<>();
    List.copyOf(recordings).forEach(bytes -> distinct.put(ByteBuffer.wrap(bytes), bytes));
    Set<String> found = new TreeSet<>();
    Inflater inflater = new Inflater(true);
    distinct.values().forEach(bytes -> searchRecursively(bytes, markers, 0, inflater, found));
    inflater.end();
    return found;
  }

  private static void searchRecursively(
      byte[] bytes, PlaintextMarkers markers, int depth, Inflater inflater, Set<String> found) {
    found.addAll(markers.findIn(bytes));
    for (int from = 0;
        depth < MAX_DEFLATE_DEPTH && from + PlaintextMarkers.MIN_PATTERN_BYTES / 2 < bytes.length;
        from++) {
      byte[] inflated = tryInflate(bytes, from, inflater);
      if (inflated.length >= PlaintextMarkers.MIN_PATTERN_BYTES) {
        searchRecursively(inflated, markers, depth + 1, inflater, found);
      }
    }
  }

  /**
   * Inflates the data that starts at the given offset. Returns an empty array if no complete
   * deflate stream starts at the offset.
   */
  private static byte[] tryInflate(byte[] bytes, int from, Inflater inflater) {
    inflater.reset();
    inflater.setInput(bytes, from, bytes.length - from);
    byte[] out = new byte[64];
    int length = 0;
    try {
      int inflatedBytes = inflater.inflate(out);
      while (inflatedBytes > 0) {
        length += inflatedBytes;
        out = length == out.length ? Arrays.copyOf(out, 2 * length) : out;
        inflatedBytes = inflater.inflate(out, length, out.length - length);
      }
    } catch (DataFormatException e) {
      return new byte[0];
    }
    return inflater.finished() ? Arrays.copyOf(out, length) : new byte[0];
  }
}
