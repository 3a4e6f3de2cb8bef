package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.AttachmentOutput;
import dev.pleach.port.StoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the bytes of an attachment that was not finished are deleted, and no others. */
class UnfinishedAttachmentTest {
  /** More than one batch of chunks. */
  private static final byte[] VIDEO = new byte[1_200_000];

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice phone = network.device("phone");

  @AfterEach
  void close() {
    network.close();
  }

  private long storedBytes() {
    return phone.pleach().usage().attachments();
  }

  private AttachmentOutput beginVideo() throws IOException {
    AttachmentOutput out = phone.pleach().attachments().begin("video/mp4");
    out.write(VIDEO);
    assertThat(storedBytes()).isPositive();
    return out;
  }

  @Test
  void put_streamFails_deletesTheBytes() {
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("cancelled");
          }
        };
    InputStream in = new SequenceInputStream(new ByteArrayInputStream(VIDEO), failing);
    assertThatThrownBy(() -> phone.pleach().attachments().put(in, "video/mp4"))
        .hasMessage("cancelled");
    network.settle();
    assertThat(storedBytes()).isZero();
  }

  @Test
  void abort_deletesTheBytes() throws IOException {
    beginVideo().abort();
    network.settle();
    assertThat(storedBytes()).isZero();
  }

  @Test
  void crash_beforeFinish_deletesTheBytesAfterTheStart() throws IOException {
    beginVideo();
    phone.crash();
    phone.start();
    network.pass(Duration.ofMinutes(2));
    assertThat(storedBytes()).isZero();
  }

  @Test
  void finish_afterMoreThanADay_failsBecauseTheBytesAreDeleted() throws IOException {
    AttachmentOutput out = beginVideo();
    network.pass(Duration.ofHours(25));
    assertThat(storedBytes()).isZero();
    assertThatThrownBy(out::finish)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("begin it again");
  }

  @Test
  void finish_afterHoursAndCompaction_keepsTheUnreferencedAttachment() throws IOException {
    Attachment small =
        phone.pleach().attachments().put(new ByteArrayInputStream(new byte[1]), "a/b");
    AttachmentOutput out = beginVideo();
    network.pass(Duration.ofHours(23));
    phone.pleach().compact();
    out.close();
    Attachment video = out.finish();
    out.abort();

    phone.crash();
    phone.start();
    network.pass(Duration.ofDays(2));
    phone.pleach().compact();
    assertThat(phone.pleach().attachments().open(video).readAllBytes()).isEqualTo(VIDEO);
    assertThat(phone.pleach().attachments().open(small).readAllBytes()).hasSize(1);
  }
}
