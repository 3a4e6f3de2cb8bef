package dev.pleach.replica;

import java.util.OptionalLong;

/**
 * What takes the room of a device. All numbers are bytes.
 *
 * @param store all that the store takes on its medium, if it knows
 * @param attachments the attachments that are here
 * @param unnamed those of them that no document here names
 * @param limit what the store is to take at most, if anything was said
 * @param isOverLimit whether more than that is left when all has gone that may
 */
public record RoomUsage(
    OptionalLong store, long attachments, long unnamed, OptionalLong limit, boolean isOverLimit) {}
