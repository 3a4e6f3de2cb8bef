package files;

import dev.pleach.port.PeerId;
import dev.pleach.testkit.tck.Interceptor;
import dev.pleach.transport.MessageCarrier;

/** Passes the outgoing messages of a carrier through the interceptor of the security suite. */
record InterceptedCarrier(MessageCarrier inner, Interceptor interceptor) implements MessageCarrier {
  @Override
  public void open(PeerId self, Receiver receiver) throws Exception {
    inner.open(self, receiver);
  }

  @Override
  public void send(PeerId to, byte[] message) throws Exception {
    for (byte[] forwarded : interceptor.intercept(message)) {
      inner.send(to, forwarded);
    }
  }

  @Override
  public void close() throws Exception {
    inner.close();
  }
}
