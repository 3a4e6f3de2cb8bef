package dev.pleach.port;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** A store that passes all on to another one, but for what it does itself. */
public interface ForwardingStore extends Store {
  /** Returns the store underneath, always the same. */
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
