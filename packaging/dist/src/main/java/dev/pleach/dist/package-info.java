/** Packages the node for operators. The build runs {@link dev.pleach.dist.Packer}. */
@NullMarked
package dev.pleach.dist;

import org.jspecify.annotations.NullMarked;
