package io.ottla.broker.log.port;

/**
 * The size and free space of the file system that holds a log directory.
 *
 * @param totalBytes the size, or 0 if the file system does not report it
 * @param usableBytes the bytes that this process can still write
 */
public record DiskSpace(long totalBytes, long usableBytes) {}
