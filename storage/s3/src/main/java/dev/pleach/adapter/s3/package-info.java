/** Provides remote storage in buckets of Amazon S3 and S3-compatible services. */
@NullMarked
package dev.pleach.adapter.s3;

import org.jspecify.annotations.NullMarked;
