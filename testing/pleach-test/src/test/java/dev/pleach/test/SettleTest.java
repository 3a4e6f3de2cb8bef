package dev.pleach.test;

import static dev.pleach.test.ShopApp.add;
import static dev.pleach.test.ShopApp.shop;
import static dev.pleach.test.ShopApp.stock;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that {@link TestNetwork#settle} waits for pending work, and only for pending work. */
class SettleTest {
  private final TestNetwork network = TestNetwork.of(4);
  private final TestDevice ann = network.device("ann");
  private final TestDevice archive =
      network.device("archive", options -> options.keepsAttachments(true));

  @BeforeEach
  void shareTheShop() {
    add(ann, 1);
    shop(archive);
    network.settle();
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void settle_allAttachmentsFetched_waitsForNoRetry() throws IOException {
    Attachment photo = attachPhoto();

    assertThat(timeToSettle()).isLessThan(Duration.ofMinutes(1));
    assertThat(archive.pleach().attachments().isLocal(photo)).isTrue();
  }

  @Test
  void settle_attachmentMissingForLong_waitsForTheRetry() throws IOException {
    TestDevice bob = network.device("bob");
    shop(bob);
    network.disconnectAll();
    Attachment photo = attachPhoto();
    network.meet(ann, bob);
    network.meet(bob, archive);
    assertThat(archive.pleach().attachments().isLocal(photo)).isFalse();

    network.meet(ann, archive);
    assertThat(archive.pleach().attachments().isLocal(photo)).isTrue();
  }

  @Test
  void settle_frameLossWithoutConnections_waitsForNoRetry() {
    network.setFrameLoss(0.5);
    network.disconnectAll();

    assertThat(timeToSettle()).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  void settle_slowLink_waitsForTheTransfer() {
    network.limitBandwidth(400);
    stock(ann).insertOne(Document.of("noise", noise(200_000)));

    assertThat(timeToSettle()).isGreaterThan(Duration.ofSeconds(500));
    assertThat(stock(archive).countDocuments()).isEqualTo(2);
  }

  private Duration timeToSettle() {
    Duration start = network.elapsed();
    network.settle();
    return network.elapsed().minus(start);
  }

  private Attachment attachPhoto() throws IOException {
    Attachment photo =
        ann.pleach().attachments().put(new ByteArrayInputStream(noise(100_000)), "image/png");
    stock(ann).insertOne(Document.of("photo", photo));
    return photo;
  }

  private static byte[] noise(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return bytes;
  }
}
