package io.ottla.broker.boot;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Imports the auto-configurations that {@code META-INF/spring/} lists under this annotation's name. It replaces
 * {@code @EnableAutoConfiguration}, which evaluates every auto-configuration on the class path and starts more slowly.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ImportAutoConfiguration
public @interface BrokerAutoConfiguration {}
