package dev.pleach.verification.architecture.broken.signatures.replica;

import com.google.common.collect.ImmutableList;
import java.util.Optional;

/** A public class that violates the rules by exposing a library type in a type argument. */
public final class ExposesGuava {
  public Optional<ImmutableList<String>> names() {
    return Optional.empty();
  }
}
