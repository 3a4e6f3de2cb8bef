/** Packs the node for operators. {@link dev.pleach.dist.Packer} is what the build runs. */
@NullMarked
package dev.pleach.dist;

import org.jspecify.annotations.NullMarked;
