package dev.pleach.adapter.libp2p.internal.mdns;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * An in-memory {@link Lan} for one host, which treats every address as local, including loopback.
 */
public final class FakeLan implements Lan {
  private static final byte[] WAKE = {};

  private final List<FakeLan> hosts;
  private final BlockingQueue<byte[]> arrived = new LinkedBlockingQueue<>();

  private FakeLan(List<FakeLan> hosts) {
    this.hosts = hosts;
    hosts.add(this);
  }

  /** Creates an empty network, represented as the list of the hosts that listen on it. */
  public static List<FakeLan> network() {
    return new CopyOnWriteArrayList<>();
  }

  static FakeLan on(List<FakeLan> network) {
    return new FakeLan(network);
  }

  @Override
  public void send(byte[] message) {
    hosts.forEach(host -> host.arrived.add(message));
  }

  @Override
  public Optional<byte[]> receive(long millis) {
    try {
      return Optional.ofNullable(arrived.poll(millis, TimeUnit.MILLISECONDS))
          .filter(message -> message.length > 0);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void wake() {
    arrived.add(WAKE);
  }

  @Override
  public boolean contains(InetAddress ip) {
    return true;
  }

  @Override
  public Optional<String> failureReason() {
    return Optional.empty();
  }

  @Override
  public void close() {
    hosts.remove(this);
  }
}
