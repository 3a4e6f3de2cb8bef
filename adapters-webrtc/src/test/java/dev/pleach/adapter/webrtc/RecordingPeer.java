package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.jvm.EventLoopThread;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnectionProvider;
import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A test peer that runs a transport in a room and records its connections, frames and faults. */
public final class RecordingPeer implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);
  public static final String ROOM = "the-room";
  static final PeerAddress ADDRESS = new PeerAddress("/pleach-room/" + ROOM);

  final List<String> faults = new ArrayList<>();
  final List<byte[]> frames = new ArrayList<>();
  final List<Connection> connections = new ArrayList<>();
  int closed;
  String reason = "";
  private final DataChannelTransport transport;

  RecordingPeer(int number, FakeSignallingServer hub) {
    this(number, List.of(hub), WebRtcOptions.defaults());
  }

  RecordingPeer(int number, List<FakeSignallingServer> hubs, WebRtcOptions options) {
    transport = transport(key(number), options.withListen(ADDRESS), hubs, this::fault);
    transport.start(this::connected);
  }

  /** Returns a JVM transport that uses in-process signalling servers. */
  static DataChannelTransport transport(
      SigningKey key,
      WebRtcOptions options,
      List<FakeSignallingServer> hubs,
      Consumer<String> faults) {
    return transport(key, options, hubs, new SecureRandom()::nextBytes, faults);
  }

  static DataChannelTransport transport(
      SigningKey key,
      WebRtcOptions options,
      List<FakeSignallingServer> hubs,
      Entropy entropy,
      Consumer<String> faults) {
    EventLoopThread loop = new EventLoopThread();
    return new DataChannelTransport(
        key,
        options,
        loop,
        new NativePeerConnectionProvider(options.ports(), loop),
        hubs.stream().map(hub -> hub.client(loop)).toList(),
        entropy,
        System::nanoTime,
        faults);
  }

  public static SigningKey key(int number) {
    byte[] seed = new byte[32];
    Arrays.fill(seed, (byte) number);
    return SigningKey.ofSeed(seed);
  }

  public static PeerId id(int number) {
    return new PeerId(key(number).publicKey());
  }

  private synchronized void fault(String line) {
    faults.add(line);
    notifyAll();
  }

  private ConnectionListener connected(Connection connection) {
    synchronized (this) {
      connections.add(connection);
      notifyAll();
    }
    return new ConnectionListener() {
      @Override
      public void frame(byte[] frame) {
        synchronized (RecordingPeer.this) {
          frames.add(frame);
          RecordingPeer.this.notifyAll();
        }
        connection.consumed(frame.length);
      }

      @Override
      public void writable() {}

      @Override
      public void closed(String why) {
        synchronized (RecordingPeer.this) {
          closed++;
          reason = why;
          RecordingPeer.this.notifyAll();
        }
      }
    };
  }

  DataChannelTransport transport() {
    return transport;
  }

  PeerId id() {
    return transport.self();
  }

  CompletableFuture<PeerId> dial(RecordingPeer other) {
    Transport theirs = other.transport;
    return transport.dial(theirs.listenAddresses().get(0)).toCompletableFuture();
  }

  Connection connect(RecordingPeer other) {
    dial(other).orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    other.await("the connection", () -> !other.connections.isEmpty());
    synchronized (this) {
      return connections.get(connections.size() - 1);
    }
  }

  synchronized void await(String description, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      long remainingNanos = deadline - System.nanoTime();
      if (remainingNanos <= 0) {
        throw new AssertionError(
            "timed out after " + TIMEOUT + ": " + description + "; faults: " + faults);
      }
      try {
        wait(Math.max(1, remainingNanos / 1_000_000));
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
    }
  }

  void awaitFault(String part) {
    await(part, () -> faults.stream().anyMatch(line -> line.contains(part)));
  }

  @Override
  public void close() {
    transport.close();
  }
}
