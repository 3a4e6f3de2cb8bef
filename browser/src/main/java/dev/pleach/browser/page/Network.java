package dev.pleach.browser.page;

import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;

/**
 * Provides sockets with the interface of a WebSocket. {@code engine.js} implements this interface
 * with real WebSockets, and {@code testing.js} with connections inside one process.
 */
public interface Network extends JSObject {
  /** Receives an inbound socket before its event {@code open}. */
  @JSFunctor
  interface Acceptor extends JSObject {
    void accept(JSObject socket);
  }

  /** Returns a socket that is connecting to the URL. */
  JSObject connect(String url);

  /**
   * Returns the multiaddr of this peer, or an empty string if other peers cannot dial this peer.
   */
  String listen(Acceptor acceptor);
}
