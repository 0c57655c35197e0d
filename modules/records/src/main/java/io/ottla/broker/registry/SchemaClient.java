package io.ottla.broker.registry;

import io.ottla.common.metadata.registry.RegistryImage;

/** The client of a request that uses schemas: its permissions, and the warnings of its response. */
public interface SchemaClient {
  /** The broker itself, which has all permissions and gets no warnings. */
  SchemaClient INTERNAL = new SchemaClient() {
    @Override
    public boolean mayRead(int schemaId) {
      return true;
    }

    @Override
    public void requireWritable(String subject) {
    }

    @Override
    public void warn(String warning) {
    }

    @Override
    public void warnOfKeyChange(RegistryImage before, String subject, int version, int schemaId) {
    }
  };

  boolean mayRead(int schemaId);

  /** Throws NOT_AUTHORIZED unless the client may add a version to the subject. */
  void requireWritable(String subject);

  /** Adds a warning about a schema to the response, unless the response already has several. */
  void warn(String warning);

  /**
   * Adds a warning to the response if a version that the client has registered changes the keys of a topic.
   *
   * @param before the registry before the registration
   */
  void warnOfKeyChange(RegistryImage before, String subject, int version, int schemaId);
}
