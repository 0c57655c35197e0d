# All roles use this image. OTTLA_PROCESS_ROLES selects the roles of a container.
FROM maven:3.9-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
RUN mvn -B -q -Dmaven.test.skip=true package -pl controller-service,broker-service,standalone,cli -am
# The applications are unpacked, because the JVM cannot use class data sharing with nested jars.
RUN for app in controller-service broker-service standalone; do \
      java -Djarmode=tools -jar $app/target/$app-*-exec.jar extract --destination /dist/$app && \
      mv /dist/$app/$app-*-exec.jar /dist/$app/app.jar || exit 1; \
    done && cp cli/target/cli-*-exec.jar /dist/cli.jar && cp LICENSE NOTICE /dist

FROM eclipse-temurin:25-jre
# User 10001 owns the data directory, so that a new named volume gets the same owner.
RUN groupadd --gid 10001 ottla && useradd --uid 10001 --gid 10001 --no-create-home --shell /usr/sbin/nologin ottla \
    && mkdir -p /var/lib/ottla && chown 10001:10001 /var/lib/ottla
COPY --from=build /dist /opt/ottla
COPY cli/src/main/resources/io/ottla/cli/local/jvm /opt/ottla/jvm
COPY docker/bin /opt/ottla/bin
# An AOT cache is valid only for the exact JVM and jars that created it, so the caches are created in this stage. Each
# training run exits as soon as the application context is initialised. It does not bind a port, form a quorum or write
# data.
RUN /opt/ottla/bin/train
# Nodes classify operating system errors by their message text, so the locale must produce English messages.
ENV LC_ALL=C.UTF-8 \
    OTTLA_LOG_DIRS=/var/lib/ottla \
    PATH=/opt/ottla/bin:$PATH
USER 10001:10001
WORKDIR /var/lib/ottla
VOLUME /var/lib/ottla
# The client, internal, management and Kafka ports. A broker opens the Kafka port only if it has a KAFKA listener.
EXPOSE 8082 9090 9091 9092
HEALTHCHECK --interval=2s --timeout=100s --retries=3 --start-period=10m CMD ["/opt/ottla/bin/healthcheck", "readiness", "20", "60"]
# The start script uses exec, so the JVM runs as PID 1 and receives SIGTERM.
ENTRYPOINT ["/opt/ottla/bin/start"]
