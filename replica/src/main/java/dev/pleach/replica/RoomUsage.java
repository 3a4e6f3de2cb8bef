package dev.pleach.replica;

import java.util.OptionalLong;

/**
 * The disk usage of a device. All sizes are in bytes.
 *
 * @param store the total size of the store on its storage medium, if the store can report it
 * @param attachments the size of the locally stored attachments
 * @param unnamed the size of the attachments that no local document refers to
 * @param limit the size limit of the store, if one is set
 * @param isOverLimit whether the store would exceed the limit even after all deletable data is
 *     deleted. A download that no other holder has accepted is not deletable.
 */
public record RoomUsage(
    OptionalLong store, long attachments, long unnamed, OptionalLong limit, boolean isOverLimit) {}
