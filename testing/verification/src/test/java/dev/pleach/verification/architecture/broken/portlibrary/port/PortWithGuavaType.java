package dev.pleach.verification.architecture.broken.portlibrary.port;

import com.google.common.collect.ImmutableList;

/** A port that violates the rules by using a library type in its signature. */
public interface PortWithGuavaType {
  ImmutableList<String> names();
}
