package dev.pleach.adapter.webrtc.internal.jvm;

import dev.pleach.port.support.JoinableThreads;
import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Provides the HTTP clients that open WebSockets to signalling servers. Before JDK 21, the threads
 * of a client end only when the client is no longer referenced. The process therefore shares one
 * client, and a separate client is created only for a custom set of trusted certificates.
 */
final class SignallingHttpClients {
  private static final HttpClient SHARED = builder().build();

  private SignallingHttpClients() {}

  private static HttpClient.Builder builder() {
    return HttpClient.newBuilder()
        .executor(executor())
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(10));
  }

  private static ExecutorService executor() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        5,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        new JoinableThreads("pleach-webrtc-signals"));
  }

  /**
   * Returns a client that trusts only the given certificates, or the trust store of the JDK if the
   * list is empty.
   */
  static HttpClient trusting(List<X509Certificate> certificates) {
    return certificates.isEmpty() ? SHARED : builder().sslContext(context(certificates)).build();
  }

  private static SSLContext context(List<X509Certificate> certificates) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (int i = 0; i < certificates.size(); i++) {
        store.setCertificateEntry("trusted" + i, certificates.get(i));
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("certificates that cannot be trusted: " + e, e);
    }
  }
}
