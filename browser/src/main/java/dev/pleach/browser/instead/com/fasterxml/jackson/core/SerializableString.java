package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** A string that caches its UTF-8 bytes. */
public interface SerializableString {
  byte[] asUnquotedUTF8();
}
