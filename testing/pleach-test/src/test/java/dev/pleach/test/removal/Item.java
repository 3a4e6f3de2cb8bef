package dev.pleach.test.removal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;

/** Data that a user has stored with an acknowledged call. */
sealed interface Item {
  Device author();

  /** Returns a short name for the list of steps. */
  String name();

  /** A commit that has set a field, which no other write sets, to true. */
  record Write(Device author, String collection, String id, String field, Cid commit)
      implements Item {
    @Override
    public String name() {
      return id + "." + field;
    }

    @Override
    public String toString() {
      return "the write " + collection + "/" + name() + " of " + author;
    }
  }

  /**
   * An attachment that one document references.
   *
   * @param content the bytes that the user has stored
   */
  record Photo(Device author, String collection, String id, Attachment attachment, Value content)
      implements Item {
    @Override
    public String name() {
      return id + ".photo";
    }

    @Override
    public String toString() {
      return "the attachment " + collection + "/" + name() + " of " + author;
    }
  }
}
