/**
 * The application ring: what programs name of it. The work is done in rooms below {@code internal}:
 *
 * <ul>
 *   <li>{@code engine}: the wiring, and the one lane that all runs on
 *   <li>{@code commit}: blocks are signed here, written, merged and told
 *   <li>{@code intake}: what strangers send is judged
 *   <li>{@code peers}: connections, whom to dial, pools; {@code turns}: whose frames are next
 *   <li>{@code erasure}: documents and scopes leave the store
 *   <li>{@code chunk}: pieces of what is too long for documents; {@code ledger}: when they go
 *   <li>{@code scope}: the joined scopes, as sessions read them
 *   <li>{@code store}: rows beside the blocks, and damage; {@code view}: views
 *   <li>{@code archive}, {@code migration}: archives, and stores of earlier formats
 * </ul>
 */
package dev.pleach.replica;
