/** Decodes the blocks in captured frames, independently of the production decoder. */
package dev.pleach.simulator.internal.wire;
