/** Provides utilities for files, stores, logs and futures that the modules of Pleach share. */
package dev.pleach.port.support.internal;
