package dev.pleach.docdb;

import dev.pleach.dag.Hex;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.KeyStore;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Returns author keys that sign with a JCA provider. Thread-safe. */
record ProviderKeyStore(KeyStore keys, Provider provider) implements KeyStore {
  private static final String ALGORITHM = "Ed25519";

  /** The bytes before the seed in the PKCS #8 encoding of an Ed25519 key (RFC 8410, 7). */
  private static final String PKCS8_PREFIX = "302e020100300506032b657004220420";

  @Override
  public SigningKey peerKey() {
    return keys.peerKey();
  }

  @Override
  public SigningKey authorKey() {
    return withProvider(keys.authorKey());
  }

  @Override
  public SigningKey renewAuthorKey() {
    return withProvider(keys.renewAuthorKey());
  }

  @Override
  public Optional<BackupCipher> backupCipher() {
    return keys.backupCipher();
  }

  private SigningKey withProvider(SigningKey key) {
    try {
      PrivateKey privateKey = toPrivateKey(key);
      Queue<Signature> idle = new ConcurrentLinkedQueue<>();
      return key.withSigner(message -> sign(privateKey, idle, message));
    } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
      throw new IllegalArgumentException(
          "the provider "
              + provider.getName()
              + " cannot sign with Ed25519 ("
              + e.getMessage()
              + "); use another provider, or remove the option signatureProvider",
          e);
    }
  }

  /** Some providers have no key factory of their own, and accept the keys of the JDK. */
  private PrivateKey toPrivateKey(SigningKey key) throws GeneralSecurityException {
    KeyFactory factory =
        provider.getService("KeyFactory", ALGORITHM) == null
            ? KeyFactory.getInstance(ALGORITHM)
            : KeyFactory.getInstance(ALGORITHM, provider);
    byte[] prefix = Hex.parse(PKCS8_PREFIX);
    byte[] seed = key.seed();
    byte[] encoded = ByteBuffer.allocate(prefix.length + seed.length).put(prefix).put(seed).array();
    return factory.generatePrivate(new PKCS8EncodedKeySpec(encoded));
  }

  /** Reuses initialized signers, because an initialization costs as much as a signature. */
  private byte[] sign(PrivateKey key, Queue<Signature> idle, byte[] message) {
    try {
      Signature signer = idle.poll();
      if (signer == null) {
        signer = Signature.getInstance(ALGORITHM, provider);
        signer.initSign(key);
      }
      signer.update(message);
      byte[] signature = signer.sign();
      idle.add(signer);
      return signature;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("signing has failed: " + e.getMessage(), e);
    }
  }
}
