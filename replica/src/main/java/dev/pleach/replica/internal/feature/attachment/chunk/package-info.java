/**
 * The chunks of attachments. Chunks are stored by their hashes, and are requested and transferred
 * separately from the exchange of heads.
 */
package dev.pleach.replica.internal.feature.attachment.chunk;
