/** Provides utilities that the modules of Pleach share. */
package dev.pleach.dag.internal;
