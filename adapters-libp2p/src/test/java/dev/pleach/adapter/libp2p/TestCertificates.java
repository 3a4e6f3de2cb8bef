package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;

/**
 * Generates loopback certificates with the JDK's keytool, and temporarily makes the JDK trust one
 * of them.
 */
final class TestCertificates implements AutoCloseable {
  private static final String TRUST_STORE_PROPERTY = "javax.net.ssl.trustStore";
  private static final String PASSWORD = "pleach-test";

  private TestCertificates() {}

  /** Generates a certificate for 127.0.0.1 and for the host name {@code node.test}. */
  static Libp2pOptions.TlsFiles generate(Path folder) throws Exception {
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "EC",
                "-alias",
                "node",
                "-keystore",
                store(folder),
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD,
                "-dname",
                "CN=node",
                "-ext",
                "SAN=ip:127.0.0.1,dns:node.test")
            .inheritIO()
            .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(Path.of(store(folder)))) {
      keys.load(in, PASSWORD.toCharArray());
    }
    byte[] key = keys.getKey("node", PASSWORD.toCharArray()).getEncoded();
    return new Libp2pOptions.TlsFiles(
        pem(folder.resolve("own.pem"), "CERTIFICATE", keys.getCertificate("node").getEncoded()),
        pem(folder.resolve("own.key"), "PRIVATE KEY", key));
  }

  private static String store(Path folder) {
    return folder.resolve("store.p12").toString();
  }

  private static Path pem(Path file, String label, byte[] bytes) throws Exception {
    String text =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(bytes);
    return Files.writeString(
        file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
  }

  /**
   * Makes the JDK trust only the certificate in the folder, until the returned object is closed.
   */
  static TestCertificates trust(Path folder) {
    System.setProperty(TRUST_STORE_PROPERTY, store(folder));
    System.setProperty(TRUST_STORE_PROPERTY + "Password", PASSWORD);
    return new TestCertificates();
  }

  @Override
  public void close() {
    System.clearProperty(TRUST_STORE_PROPERTY);
    System.clearProperty(TRUST_STORE_PROPERTY + "Password");
  }
}
