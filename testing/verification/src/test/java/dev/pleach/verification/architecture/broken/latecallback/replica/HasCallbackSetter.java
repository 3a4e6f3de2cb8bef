package dev.pleach.verification.architecture.broken.latecallback.replica;

import java.util.Optional;

/** A class that violates the rules with a callback that is set after construction. */
public final class HasCallbackSetter {
  private Optional<Runnable> listener = Optional.empty();

  public void setListener(Runnable next) {
    listener = Optional.of(next);
  }

  public void notifyListener() {
    listener.ifPresent(Runnable::run);
  }
}
