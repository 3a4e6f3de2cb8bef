package dev.pleach.docdb;

/**
 * What a user has on a node that hosts databases.
 *
 * @param name as the node's {@link HostTerms#users} gave it
 * @param databases how many the user has brought
 * @param bytes what their edits and attachments take, before they are packed
 * @param bytesMax the limit: edits beyond it stay on the devices until there is room
 * @param isFull whether an edit was refused since the node started and room was last made
 */
public record HostedUser(String name, int databases, long bytes, long bytesMax, boolean isFull) {}
