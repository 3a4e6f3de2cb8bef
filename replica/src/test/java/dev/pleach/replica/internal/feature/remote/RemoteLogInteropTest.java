package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.Digest;
import dev.pleach.dag.sync.internal.DocumentPacks;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.RemoteStorage;
import dev.pleach.replica.Histories;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StorageSync;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a public log can be parsed by a reader that is based only on Vac's specifications. The
 * reader uses {@code RemoteLog} of 3/REMOTE-LOG and {@code Message} of 2/MVDS, and only the field
 * numbers that those specifications define.
 */
@Tag("long")
class RemoteLogInteropTest {
  private static final int EDITS = 300;

  private final RemoteStorage storage = new InMemStorage().open();

  /** Returns the length-delimited fields of a Protobuf message, by field number. */
  private static Map<Integer, List<byte[]>> fields(byte[] message) {
    Map<Integer, List<byte[]>> fields = new TreeMap<>();
    ByteBuffer in = ByteBuffer.wrap(message);
    while (in.hasRemaining()) {
      long tag = varint(in);
      if ((tag & 7) == 0) {
        varint(in);
      } else {
        byte[] value = new byte[(int) varint(in)];
        in.get(value);
        fields.computeIfAbsent((int) (tag >>> 3), any -> new ArrayList<>()).add(value);
      }
    }
    return fields;
  }

  private static long varint(ByteBuffer in) {
    long value = 0;
    int shift = 0;
    byte next;
    do {
      next = in.get();
      value |= (next & 0x7fL) << shift;
      shift += 7;
    } while (next < 0);
    return value;
  }

  private byte[] content(byte[] cid) {
    assertThat(cid).startsWith(0x01, 0x55, 0x12, 0x20); // CID version 1, raw, SHA-256
    byte[] digest = new byte[32];
    System.arraycopy(cid, 4, digest, 0, digest.length);
    return storage.contents().get(Digest.of(digest)).orElseThrow();
  }

  /** Returns the messages of a log, the newest first. */
  private List<byte[]> messages(byte[] record) {
    List<byte[]> messages = new ArrayList<>();
    byte[] page = record;
    while (page.length > 0) {
      Map<Integer, List<byte[]>> log = fields(page);
      for (byte[] pair : log.getOrDefault(1, List.of())) {
        Map<Integer, List<byte[]>> decodedFields = fields(pair);
        byte[] message =
            decodedFields.containsKey(3)
                ? decodedFields.get(3).get(0)
                : content(decodedFields.get(1).get(0));
        assertThat(id(message).bytes()).isEqualTo(decodedFields.get(2).get(0));
        messages.add(message);
      }
      page = log.containsKey(2) ? content(log.get(2).get(0)) : new byte[0];
    }
    return messages;
  }

  /** Computes the id of a message without a timestamp, as 2/MVDS defines it. */
  private static Digest id(byte[] message) {
    Map<Integer, List<byte[]>> decodedFields = fields(message);
    ByteArrayOutputStream hashed = new ByteArrayOutputStream();
    hashed.writeBytes("MESSAGE_ID".getBytes(StandardCharsets.US_ASCII));
    hashed.writeBytes(decodedFields.get(6001).get(0));
    hashed.writeBytes(new byte[Long.BYTES]);
    hashed.writeBytes(decodedFields.get(6003).get(0));
    return Digest.sha256(hashed.toByteArray());
  }

  @Test
  void publicLog_readerFollowsOnlyVacSpecifications_readsAllBlocks() {
    Replica replica =
        Replica.open(
            ReplicaPorts.of(InMemStore.create(), InMemKeyStore.create(SystemPorts.entropy())),
            ReplicaOptions.defaults());
    OfflineDevice.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    StorageSync sync = replica.viaPublic(storage);
    Random random = new Random(1);
    for (int i = 0; i < EDITS; i++) {
      OfflineDevice.set(replica, "d" + i % 3, "f" + i, Long.toHexString(random.nextLong()));
      if (i % 5 == 0) {
        OfflineDevice.await(sync.sync());
      }
    }
    replica.close();

    String folder = Histories.SECRET.storageFolder();
    String name = storage.names().list(folder).firstKey();
    byte[] record = storage.names().read(name).orElseThrow().bytes();
    assertThat(name).endsWith("-needs-a-newer-pleach");
    assertThat(fields(record)).as("a signature that level 1 would accept").doesNotContainKey(7005);
    int blocks = 0;
    for (byte[] message : messages(record)) {
      ByteBuffer body = ByteBuffer.wrap(fields(message).get(6003).get(0));
      while (body.hasRemaining()) {
        byte[] pack = new byte[body.getInt()];
        body.get(pack);
        List<PackRecord> records =
            DocumentPacks.read(ScopeMembership.open(Histories.SECRET).scopeId(), pack)
                .orThrow()
                .records();
        blocks += records.size();
      }
    }
    assertThat(blocks).isEqualTo(EDITS);
  }
}
