/** Traverses directed acyclic graphs, independently of blocks and stores. */
package dev.pleach.dag.walk.internal;
