/** Stores the encrypted attachments of private databases on a host. */
@NullMarked
package dev.pleach.replica.internal.feature.attachment.hosting;

import org.jspecify.annotations.NullMarked;
