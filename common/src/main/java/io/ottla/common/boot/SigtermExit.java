package io.ottla.common.boot;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * A SIGTERM handler that starts the JVM's normal shutdown with exit status 0 instead of 143. Container runtimes report
 * any other status as an error, so the image requests this handler. Shutdown hooks run as usual, and a failure that
 * halts the JVM keeps its own status.
 */
final class SigtermExit {
  /** The system property that requests the handler. */
  static final String PROPERTY = "ottla.sigterm.exit.zero";

  private SigtermExit() {
  }

  /**
   * Installs the handler by reflection, because javac warns about every direct use of {@code sun.misc.Signal}, which
   * has no supported replacement.
   */
  static void installIfRequested() {
    if (!Boolean.getBoolean(PROPERTY)) {
      return;
    }
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      MethodHandle exit = MethodHandles.lookup().findStatic(System.class, "exit",
          MethodType.methodType(void.class, int.class));
      MethodHandle onSignal = MethodHandles.dropArguments(MethodHandles.insertArguments(exit, 0, 0), 0, signal);
      signal.getMethod("handle", signal, handler).invoke(null, signal.getConstructor(String.class).newInstance("TERM"),
          MethodHandleProxies.asInterfaceInstance(handler, onSignal));
    } catch (ReflectiveOperationException e) {
      System.err.println("ottla: cannot handle SIGTERM, so a graceful shutdown will exit with status 143: " + e);
    }
  }
}
