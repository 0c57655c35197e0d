package io.ottla.cli;

import picocli.CommandLine.IVersionProvider;

/** The output of {@code ottla --version}, from the jar's manifest. */
final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    String version = Version.class.getPackage().getImplementationVersion();
    return new String[] {"ottla " + (version == null ? "(unpackaged build)" : version)};
  }
}
