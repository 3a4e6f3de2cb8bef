/**
 * Uploads the attachments of this device to the hosts of private databases. The entry point is
 * {@code AttachmentUploader}.
 */
package dev.pleach.replica.internal.feature.attachment.upload;
