package org.teavm.classlib.java.security;

/** Provides {@code java.security.Key}, which TeaVM's class library lacks. */
public interface TKey {
  String getAlgorithm();

  byte[] getEncoded();
}
