package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Tip;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One commit of a {@link LocalDocument}, which contains one or more consecutive edits of one
 * author.
 *
 * @param id the CID of the commit's block, which is the same on all replicas
 * @param author the key that has signed the commit
 * @param seq the number of the commit among those of its author, starting with 1
 * @param parents the commits that this commit directly follows
 * @param time the latest time that this commit or an earlier commit states, in seconds since
 *     1970-01-01T00:00Z. Typing states a new time once a minute. The time is empty if no author has
 *     used a clock.
 * @param message the message of {@link LocalDocument#edit(String, java.util.function.Consumer)}
 */
public record DocumentCommit(
    Cid id,
    AuthorId author,
    long seq,
    List<Cid> parents,
    OptionalLong time,
    Optional<String> message) {

  /** Copies the parents. */
  public DocumentCommit {
    parents = List.copyOf(parents);
  }

  /**
   * Returns the version that the author had after this commit, for example for {@link
   * LocalDocument#readAt}.
   */
  public byte[] version() {
    return new EncodedVersion(List.of(new Tip(author, seq, id)), false).toBytes();
  }
}
