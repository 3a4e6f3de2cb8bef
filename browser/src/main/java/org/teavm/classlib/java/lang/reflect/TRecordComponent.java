package org.teavm.classlib.java.lang.reflect;

/** A stub of {@code RecordComponent}, which TeaVM's class library lacks. */
public final class TRecordComponent {
  public String getName() {
    return "";
  }

  public Class<?> getType() {
    return Object.class;
  }

  public java.lang.reflect.Type getGenericType() {
    return Object.class;
  }
}
