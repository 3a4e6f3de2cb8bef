package dev.pleach.benchmark.databases;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Does only the work that is unavoidable with the cryptography and the storage layout of a private
 * database, which gives a lower bound for Pleach. A write is encoded, encrypted, hashed and signed,
 * and is forced to the disk in rows with about the sizes of Pleach's rows. The driver merges
 * nothing, and has no index, no listener and no network. Its keys are constants, so the driver
 * protects no data.
 *
 * <p>A block consists of a signature (64 bytes), the MAC of the plaintext (32), and the ciphertext.
 */
final class FloorDriver implements Driver {
  private static final int SIGNATURE_BYTES = 64;
  private static final int CIPHERTEXT_OFFSET = SIGNATURE_BYTES + 32;
  private static final int IV_BYTES = 16;
  private static final int SYNC_BATCH_SIZE = 512;
  private static final int AGE_FIELD = 3;

  private final SigningKey signingKey = SigningKey.ofSeed(new byte[32]);
  private final SecretKeySpec secretKey = new SecretKeySpec(new byte[32], "AES");
  private final CBORFactory cbor = new CBORFactory();
  private final MessageDigest sha = MessageDigest.getInstance("SHA-256");
  private final Mac mac = Mac.getInstance("HmacSHA256");
  private final Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
  private final FloorStore store;
  private List<String[]> documents = List.of();

  FloorDriver(Path folder) throws GeneralSecurityException, SQLException {
    mac.init(secretKey);
    store = new FloorStore(folder);
  }

  @Override
  public void prepare(List<Person> people) {
    documents = people.stream().map(person -> person.toLine().split("\t", -1)).toList();
  }

  @Override
  public void insert(int from, int to) throws Exception {
    for (String[] fields : documents.subList(from, to)) {
      byte[] plaintext = encode(fields);
      store.insert(fields[0], hashOf(fields[0]), seal(plaintext), plaintext);
    }
    store.commit();
  }

  @Override
  public int read(String id) throws Exception {
    return Integer.parseInt(decode(store.view(id))[AGE_FIELD]);
  }

  /** Decrypts the first block, and then applies one increment for each later block. */
  @Override
  public void update(String id) throws Exception {
    byte[] hash = hashOf(id);
    FloorStore.History history = store.history(hash);
    byte[] increment = seal(encode(new String[] {"age", "1", "nonce123"}));
    String[] fields = decode(open(Arrays.copyOf(history.blocks(), history.firstLength())));
    int increments = (history.blocks().length - history.firstLength()) / increment.length + 1;
    fields[AGE_FIELD] = Integer.toString(Integer.parseInt(fields[AGE_FIELD]) + increments);
    store.append(id, hash, history, increment, encode(fields));
    store.commit();
  }

  @Override
  public void export(Consumer<String> lines) throws Exception {
    exportAll(store, lines);
  }

  @Override
  public Copy openCopy(Path folder) throws Exception {
    return new SecondStore(new FloorStore(Files.createDirectories(folder)));
  }

  @Override
  public void close() throws SQLException {
    store.close();
  }

  private void exportAll(FloorStore from, Consumer<String> lines) throws Exception {
    for (byte[] view : from.views()) {
      lines.accept(Person.parse(String.join("\t", decode(view))).toJson());
    }
  }

  private byte[] hashOf(String id) {
    return mac.doFinal(id.getBytes(UTF_8));
  }

  private byte[] seal(byte[] plaintext) throws GeneralSecurityException {
    byte[] tag = mac.doFinal(plaintext);
    cipher.init(Cipher.ENCRYPT_MODE, secretKey, new IvParameterSpec(tag, 0, IV_BYTES));
    byte[] ciphertext = cipher.doFinal(plaintext);
    return ByteBuffer.allocate(CIPHERTEXT_OFFSET + ciphertext.length)
        .put(signingKey.sign(sha.digest(ciphertext)).bytes())
        .put(tag)
        .put(ciphertext)
        .array();
  }

  private byte[] open(byte[] block) throws GeneralSecurityException {
    cipher.init(
        Cipher.DECRYPT_MODE, secretKey, new IvParameterSpec(block, SIGNATURE_BYTES, IV_BYTES));
    byte[] plaintext = cipher.doFinal(block, CIPHERTEXT_OFFSET, block.length - CIPHERTEXT_OFFSET);
    byte[] tag = Arrays.copyOfRange(block, SIGNATURE_BYTES, CIPHERTEXT_OFFSET);
    if (!MessageDigest.isEqual(mac.doFinal(plaintext), tag)) {
      throw new GeneralSecurityException("a block has a wrong MAC");
    }
    return plaintext;
  }

  private byte[] encode(String[] fields) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator generator = cbor.createGenerator(out)) {
      generator.writeArray(fields, 0, fields.length);
    }
    return out.toByteArray();
  }

  private String[] decode(byte[] encoded) throws IOException {
    List<String> fields = new ArrayList<>();
    try (JsonParser parser = cbor.createParser(encoded)) {
      parser.nextToken();
      for (String field = parser.nextTextValue(); field != null; field = parser.nextTextValue()) {
        fields.add(field);
      }
    }
    return fields.toArray(new String[0]);
  }

  /** Receives documents that have never been updated. */
  private final class SecondStore implements Copy {
    private final FloorStore copy;

    SecondStore(FloorStore copy) {
      this.copy = copy;
    }

    @Override
    public long sync() throws Exception {
      List<byte[]> blocks = store.blocks();
      for (int from = 0; from < blocks.size(); from += SYNC_BATCH_SIZE) {
        List<byte[]> batch = blocks.subList(from, Math.min(blocks.size(), from + SYNC_BATCH_SIZE));
        verify(batch);
        for (byte[] block : batch) {
          byte[] plaintext = open(block);
          String id = decode(plaintext)[0];
          copy.insert(id, hashOf(id), block, plaintext);
        }
        copy.commit();
      }
      return blocks.size();
    }

    private void verify(List<byte[]> blocks) throws GeneralSecurityException {
      List<byte[]> hashes = new ArrayList<>();
      List<Signature> signatures = new ArrayList<>();
      for (byte[] block : blocks) {
        hashes.add(sha.digest(Arrays.copyOfRange(block, CIPHERTEXT_OFFSET, block.length)));
        signatures.add(Signature.of(Arrays.copyOf(block, SIGNATURE_BYTES)));
      }
      if (!signingKey.publicKey().verifiesAll(hashes, signatures)) {
        throw new GeneralSecurityException("a block has a wrong signature");
      }
    }

    @Override
    public void export(Consumer<String> lines) throws Exception {
      exportAll(copy, lines);
    }

    @Override
    public void close() throws SQLException {
      copy.close();
    }
  }
}
