/** Maintains and reads the change feeds of collections. See docs/design/0044-change-feed.md. */
@NullMarked
package dev.pleach.replica.internal.feature.feed;

import org.jspecify.annotations.NullMarked;
