/** The adapter for S3-compatible buckets, and the only package that uses the AWS SDK. */
@NullMarked
package io.ottla.broker.remote.s3;

import org.jspecify.annotations.NullMarked;
