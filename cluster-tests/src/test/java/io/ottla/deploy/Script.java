package io.ottla.deploy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of one of the project's shell scripts, run with stand-ins for the programs that it calls.
 *
 * @param output standard output and standard error
 */
record Script(int status, String output) {
  static final Path ROOT = Path.of(System.getProperty("ottla.root", "..")).toAbsolutePath().normalize();

  /** Writes a bash script that {@link #run} finds before the real program of that name. */
  static void standIn(Path directory, String program, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(program), "#!/bin/bash\n" + text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Runs a script, named relative to the project's root, in the directory of the stand-ins. */
  static Script run(Path directory, Map<String, String> environment, String script, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addFirst(ROOT.resolve(script).toString());
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("OTTLA_") || name.startsWith("SPRING_"));
    builder.environment().putAll(environment);
    builder.environment().put("PATH", directory + ":/usr/bin:/bin");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Script(process.waitFor(), output);
  }
}
