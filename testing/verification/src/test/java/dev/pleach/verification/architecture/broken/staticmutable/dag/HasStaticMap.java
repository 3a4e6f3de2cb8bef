package dev.pleach.verification.architecture.broken.staticmutable.dag;

import java.util.HashMap;

/** A class that violates the rules with a mutable map in a static field. */
public final class HasStaticMap {
  private static final HashMap<String, String> SEEN = new HashMap<>();

  public boolean seen(String name) {
    return SEEN.put(name, name) != null;
  }
}
