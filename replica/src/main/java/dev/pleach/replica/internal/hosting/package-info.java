/** Stores the encrypted attachments of private databases on a host. */
@NullMarked
package dev.pleach.replica.internal.hosting;

import org.jspecify.annotations.NullMarked;
