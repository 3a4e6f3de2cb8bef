/** Parses and encodes multiaddrs and peer ids, in binary form and in string form. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.address;

import org.jspecify.annotations.NullMarked;
