/** Migrations of stores from earlier formats to the current format. */
package dev.pleach.replica.internal.kernel.migration;
