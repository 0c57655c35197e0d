package io.ottla.controller.storage;

import java.util.List;

/**
 * The file system abstraction of the controller's storage, for a single directory. The test implementation loses
 * unflushed data in a simulated crash. Failures throw {@link java.io.UncheckedIOException}. Creating, renaming and
 * deleting files is durable only after {@link #flush}.
 */
interface Directory {
  /** The suffix of a temporary file, which is renamed when complete. Startup deletes leftover temporary files. */
  String TEMPORARY = ".tmp";

  /** Returns the directory's path, for use in messages. */
  String path();

  /** Returns the path of a file in this directory, for use in messages. */
  default String pathOf(String name) {
    return path() + "/" + name;
  }

  /** Returns the sorted names of the files in this directory. */
  List<String> names();

  boolean exists(String name);

  /** Opens a file for reading and writing, creating an empty file if it does not exist. */
  DiskFile open(String name);

  /** Opens an empty file. An existing file of this name is deleted first. */
  default DiskFile openEmpty(String name) {
    if (exists(name)) {
      delete(name);
    }
    return open(name);
  }

  /** Renames a file atomically, replacing any file that has the new name. */
  void rename(String from, String to);

  void delete(String name);

  /** Makes creations, renames and removals durable. */
  void flush();

  /** Replaces a file's content atomically and durably. A crash leaves either the old content or the new content. */
  default void replace(String name, byte[] content) {
    String temporary = name + TEMPORARY;
    try (DiskFile file = openEmpty(temporary)) {
      file.write(java.nio.ByteBuffer.wrap(content), 0);
      file.flush();
    }
    rename(temporary, name);
    flush();
  }

  /**
   * Durably replaces a file with a copy of itself, and opens the copy. Startup rewrites in this way every file that it
   * relies on. After a failed flush, the page cache still returns data that never reached the disk and marks it as
   * clean, so a later flush would not write it.
   */
  default DiskFile rewrite(String name) {
    String temporary = name + TEMPORARY;
    DiskFile copy = openEmpty(temporary);
    try (DiskFile old = open(name)) {
      old.copyTo(copy);
      copy.flush();
      rename(temporary, name);
      flush();
      return copy;
    } catch (RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  default byte[] read(String name) {
    try (DiskFile file = open(name)) {
      return file.readAll();
    }
  }
}
