<!-- Kafka's clients log a warning for every retry, and the workloads cause retries on purpose. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%level %logger{0}: %message%n</pattern></encoder>
  </appender>
  <logger name="org.apache.kafka.clients.admin" level="OFF"/>
  <root level="ERROR"><appender-ref ref="stderr"/></root>
</configuration>
