package dev.pleach.transport;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import java.util.concurrent.CompletableFuture;

/** One call of {@link MessageTransport#dial}, with the result that the caller waits for. */
record DialRequest(PeerAddress address, CompletableFuture<PeerId> result) {
  void fail(String reason) {
    result.completeExceptionally(new TransportException("cannot dial " + address + ": " + reason));
  }
}
