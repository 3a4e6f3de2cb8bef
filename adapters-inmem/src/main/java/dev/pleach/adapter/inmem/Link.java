package dev.pleach.adapter.inmem;

/**
 * An in-memory connection between two transports. The connection consists of two ends that share
 * one lock.
 */
final class Link {
  private final InMemNetwork network;
  private final InMemTransport dialler;
  private final LinkEnd diallerEnd;
  private final LinkEnd acceptorEnd;
  private final InMemTransport acceptor;
  private boolean isOpen = true;

  private Link(InMemNetwork network, InMemTransport dialler, InMemTransport acceptor) {
    this.network = network;
    this.dialler = dialler;
    this.acceptor = acceptor;
    this.diallerEnd = new LinkEnd(this, dialler, acceptor.self(), true);
    this.acceptorEnd = new LinkEnd(this, acceptor, dialler.self(), false);
  }

  /**
   * Connects two transports and notifies both. The lock prevents the transport that is notified
   * first from sending before the other transport has been notified. The lock is acquired while the
   * lock of the network is held. This violates the lock order, but is safe because no other thread
   * can hold the lock of a link that has not been published.
   */
  static Link open(InMemNetwork network, InMemTransport dialler, InMemTransport acceptor) {
    Link link = new Link(network, dialler, acceptor);
    synchronized (link) {
      link.acceptorEnd.reportConnected();
      link.diallerEnd.reportConnected();
    }
    return link;
  }

  boolean hasEndpoint(InMemTransport transport) {
    return transport == dialler || transport == acceptor;
  }

  InMemTransport other(InMemTransport transport) {
    return transport == dialler ? acceptor : dialler;
  }

  LinkEnd end(InMemTransport transport) {
    return transport == dialler ? diallerEnd : acceptorEnd;
  }

  LinkEnd otherEnd(LinkEnd end) {
    return end == diallerEnd ? acceptorEnd : diallerEnd;
  }

  /** Returns true until either end closes the link. The caller must hold the lock of the link. */
  boolean isOpen() {
    return isOpen;
  }

  /** Closes the connection and reports the reason to both ends. */
  synchronized void abort(String reason) {
    if (isOpen) {
      markClosed();
      diallerEnd.reportClosed(reason);
      acceptorEnd.reportClosed(reason);
    }
  }

  /** Closes the connection at the request of one end. That end receives no further frames. */
  synchronized void closeFrom(LinkEnd end, String reason) {
    if (isOpen) {
      markClosed();
      end.stopDelivery();
      end.reportClosed(reason);
      otherEnd(end).reportClosed("closed by the other end");
    }
  }

  private void markClosed() {
    isOpen = false;
    diallerEnd.clearSendQueue();
    acceptorEnd.clearSendQueue();
    network.removeLink(this);
  }
}
