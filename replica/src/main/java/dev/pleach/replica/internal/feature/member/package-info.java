/**
 * Changes the members of private databases, and applies such changes. {@code MemberLogWriter}
 * writes the entries of the member log, and {@code RevocationWriter} writes removals and demotions.
 * {@code MembershipChangeHandler} reacts to new entries. The package {@code kernel.access} computes
 * the resulting rights.
 */
package dev.pleach.replica.internal.feature.member;
