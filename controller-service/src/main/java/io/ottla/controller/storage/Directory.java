package io.ottla.controller.storage;

import java.util.List;

/**
 * One directory of files, as far as the controllers' storage needs one; the test double loses what was not forced.
 * Failures throw {@link java.io.UncheckedIOException}. Changes of names are durable after {@link #force} only.
 */
interface Directory {
  /**
   * Ends the name of what is being written in place of a file, or to become one; a start removes what is left of it.
   */
  String TEMPORARY = ".tmp";

  /** For messages. */
  String path();

  /** Path of a file in it, for messages. */
  default String pathOf(String name) {
    return path() + "/" + name;
  }

  /** Names of the files in it, sorted. */
  List<String> names();

  /** Whether the file exists. */
  boolean exists(String name);

  /** Opens for reading and writing; creates an empty file when there is none. */
  DiskFile open(String name);

  /** Opens an empty file. An existing file of this name is deleted first. */
  default DiskFile openEmpty(String name) {
    if (exists(name)) {
      delete(name);
    }
    return open(name);
  }

  /** Renames over whatever has the new name, in one step. */
  void rename(String from, String to);

  /** Removes a file. */
  void delete(String name);

  /** Makes creations, renames and removals durable. */
  void force();

  /** Replaces a file so that a crash leaves the old content or the new, whole; durable on return. */
  default void replace(String name, byte[] content) {
    String temporary = name + TEMPORARY;
    try (DiskFile file = openEmpty(temporary)) {
      file.write(java.nio.ByteBuffer.wrap(content), 0);
      file.force();
    }
    rename(temporary, name);
    force();
  }

  /**
   * Puts a copy in a file's place, durable on return, and opens it. Whatever a start builds upon goes this way: after a
   * force that failed the page cache still shows what never reached the disk, and counts it as clean, so that no later
   * force writes it.
   */
  default DiskFile renew(String name) {
    String temporary = name + TEMPORARY;
    DiskFile copy = openEmpty(temporary);
    try (DiskFile old = open(name)) {
      old.copyTo(copy);
      copy.force();
      rename(temporary, name);
      force();
      return copy;
    } catch (RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  /** The whole content of a file. */
  default byte[] read(String name) {
    try (DiskFile file = open(name)) {
      return file.readAll();
    }
  }
}
