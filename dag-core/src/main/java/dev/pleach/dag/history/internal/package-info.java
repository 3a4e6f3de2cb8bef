/** Encodes the blocks of one document in a compact columnar format. */
package dev.pleach.dag.history.internal;
