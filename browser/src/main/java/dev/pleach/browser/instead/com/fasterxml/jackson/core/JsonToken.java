package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** The types of tokens that a parser returns. */
public enum JsonToken {
  NOT_AVAILABLE,
  START_OBJECT,
  END_OBJECT,
  START_ARRAY,
  END_ARRAY,
  FIELD_NAME,
  VALUE_EMBEDDED_OBJECT,
  VALUE_STRING,
  VALUE_NUMBER_INT,
  VALUE_NUMBER_FLOAT,
  VALUE_TRUE,
  VALUE_FALSE,
  VALUE_NULL
}
