package dev.pleach.port;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * Forwards every method of {@link Store} to another store. Implement this interface to decorate a
 * store, and override only the methods that differ.
 */
public interface ForwardingStore extends Store {
  /** Returns the decorated store, which is the same for every call. */
  Store inner();

  @Override
  default CommitResult commit(Batch batch) {
    return inner().commit(batch);
  }

  @Override
  default BlockStore blocks() {
    return inner().blocks();
  }

  @Override
  default HeadStore heads() {
    return inner().heads();
  }

  @Override
  default IndexStore indexes() {
    return inner().indexes();
  }

  @Override
  default StateStore states() {
    return inner().states();
  }

  @Override
  default Optional<String> trouble() {
    return inner().trouble();
  }

  @Override
  default CompletionStage<String> givenUp() {
    return inner().givenUp();
  }

  @Override
  default void compact() {
    inner().compact();
  }

  @Override
  default OptionalLong bytes() {
    return inner().bytes();
  }

  @Override
  default OptionalLong liveBytes() {
    return inner().liveBytes();
  }

  @Override
  default void close() {
    inner().close();
  }
}
