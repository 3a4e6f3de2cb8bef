package dev.pleach.test.year;

import dev.pleach.docdb.Attachment;
import java.util.Random;

/** A photo, whose length is unique in a run and determines the content. */
record Photo(int length) {
  static Photo next(World world) {
    return new Photo(Rates.PHOTO_BYTES + world.nextSerial());
  }

  static Photo of(Attachment attachment) {
    return new Photo(Math.toIntExact(attachment.length()));
  }

  byte[] bytes() {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  /** Returns the name of the ledger's field that counts the photo in a document. */
  String field() {
    return "photo " + length;
  }
}
