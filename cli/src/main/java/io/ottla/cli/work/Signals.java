package io.ottla.cli.work;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Handles SIGHUP, SIGINT and SIGTERM until it is closed. Unlike a shutdown hook, a handler also sees a second signal.
 * The class uses {@code sun.misc.Signal} by reflection, because javac's warning about that API cannot be suppressed.
 */
final class Signals implements AutoCloseable {
  private static final Map<String, Integer> NUMBERS = Map.of("HUP", 1, "INT", 2, "TERM", 15);
  private final Method handle;
  private final Map<Object, Object> previousHandlers = new HashMap<>();

  /** @param listener receives the number of each signal */
  Signals(IntConsumer listener) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      handle = signalType.getMethod("handle", signalType, handlerType);
      MethodHandle accept = MethodHandles.publicLookup()
          .findVirtual(IntConsumer.class, "accept", MethodType.methodType(void.class, int.class));
      for (Map.Entry<String, Integer> one : NUMBERS.entrySet()) {
        Object signal = signalType.getConstructor(String.class).newInstance(one.getKey());
        Object handler = MethodHandleProxies.asInterfaceInstance(handlerType,
            MethodHandles.dropArguments(MethodHandles.insertArguments(accept, 0, listener, one.getValue()), 0,
                signalType));
        previousHandlers.put(signal, handle.invoke(null, signal, handler));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot install signal handlers", e);
    }
  }

  @Override
  public void close() {
    try {
      for (Map.Entry<Object, Object> previous : previousHandlers.entrySet()) {
        handle.invoke(null, previous.getKey(), previous.getValue());
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot restore signal handlers", e);
    }
  }
}
