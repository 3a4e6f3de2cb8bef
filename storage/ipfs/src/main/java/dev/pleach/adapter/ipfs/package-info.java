/** Provides remote storage in IPFS, which each device accesses through a Kubo node. */
@NullMarked
package dev.pleach.adapter.ipfs;

import org.jspecify.annotations.NullMarked;
