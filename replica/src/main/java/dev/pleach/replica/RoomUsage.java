package dev.pleach.replica;

import java.util.OptionalLong;

/**
 * The disk usage of a device. All sizes are in bytes.
 *
 * @param store the total size of the store on its storage medium, if the store can report it
 * @param attachments the size of the locally stored attachments
 * @param unnamed the size of the attachments that no current local document refers to
 * @param inHistory the part of {@code unnamed} that earlier versions and deleted documents refer
 *     to. {@code purgeHistory} frees the attachments of earlier versions, {@code erase} frees those
 *     of deleted documents, and {@code setRetention} frees both. If a host or a remote storage has
 *     the attachments, {@code compact} frees the local copies.
 * @param limit the size limit of the store, if one is set
 * @param isOverLimit whether the store would exceed the limit even after all deletable data is
 *     deleted. A download that no other holder has accepted is not deletable.
 */
public record RoomUsage(
    OptionalLong store,
    long attachments,
    long unnamed,
    long inHistory,
    OptionalLong limit,
    boolean isOverLimit) {}
