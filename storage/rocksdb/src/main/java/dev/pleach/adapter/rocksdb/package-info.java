/** Provides a durable store that is backed by RocksDB. */
@NullMarked
package dev.pleach.adapter.rocksdb;

import org.jspecify.annotations.NullMarked;
