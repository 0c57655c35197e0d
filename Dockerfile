# All roles use this image. OTTLA_PROCESS_ROLES selects the roles of a container. A container without roles is a
# single-node cluster.

# The image that supplies the Java runtime and the operating system. It must be based on Debian or Ubuntu.
ARG JDK_IMAGE=eclipse-temurin:25-jdk

FROM ${JDK_IMAGE} AS runtime
# The applications need java.se, jdk.jfr, jdk.management, jdk.net and jdk.unsupported. The other modules provide
# character sets, security providers, jcmd, remote JMX, debugging, and what common Java agents need. The class data
# sharing archive shortens the start of the command-line tool. If one of the JDK's configured security providers is
# missing, the search for it loads those of Bouncy Castle, which is slow.
RUN jlink --no-header-files --no-man-pages --output /runtime --add-modules \
      "java.se,jdk.jfr,jdk.management,jdk.net,jdk.unsupported,jdk.charsets,jdk.crypto.cryptoki,jdk.security.auth,\
jdk.security.jgss,java.smartcardio,\
jdk.jcmd,jdk.management.agent,jdk.management.jfr,jdk.jdwp.agent,jdk.httpserver,jdk.naming.dns,jdk.zipfs" \
    && /runtime/bin/java -Xshare:dump

# Reduces the JDK image to its essential packages and the CA certificates. The package database stays, so vulnerability
# scanners and apt-get still work.
FROM ${JDK_IMAGE} AS system
RUN groupadd --gid 10001 ottla && useradd --uid 10001 --gid 10001 --no-create-home --shell /usr/sbin/nologin ottla
RUN apt-mark showmanual | xargs apt-mark auto >/dev/null && apt-mark manual ca-certificates \
    && DEBIAN_FRONTEND=noninteractive apt-get -qq autoremove --purge -o APT::AutoRemove::RecommendsImportant=false \
      -o APT::AutoRemove::SuggestsImportant=false >/dev/null \
    && rm -rf "$JAVA_HOME" /var/cache/apt/* /var/lib/apt/lists/* /var/log/* /usr/share/info /usr/share/locale/* \
    && rm -rf /usr/share/man/* && find /usr/share/doc ! -type d ! -name copyright ! -xtype d -delete

# Removes the image's scripts from the sources, so that a change to a script does not repeat the Maven build.
FROM maven:3.10-eclipse-temurin-25 AS sources
COPY . /src
RUN rm -r /src/docker

FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY --from=sources /src .
RUN mvn -B -q -Dmaven.test.skip=true package -pl controller-service,broker-service,standalone,cli -am
# The applications are unpacked, because the JVM cannot use class data sharing with nested jars. They share one
# directory of libraries, and the manifest of each application lists the libraries that it uses.
RUN mkdir -p /dist/lib && for app in controller-service broker-service standalone; do \
      java -Djarmode=tools -jar $app/target/$app-*-exec.jar extract --application-filename app.jar --destination /dist/$app \
      && mv /dist/$app/lib/* /dist/lib && rmdir /dist/$app/lib && ln -s ../lib /dist/$app/lib || exit 1; \
    done && cp cli/target/cli-*-exec.jar /dist/cli.jar && cp LICENSE NOTICE /dist

# Deleted files would still occupy the layers of a base image, so the reduced system is copied into an empty image.
FROM scratch
COPY --from=system / /
COPY --from=runtime /runtime /opt/java/openjdk
# Nodes classify operating system errors by their message text, so the locale must produce English messages.
ENV LC_ALL=C.UTF-8 \
    JAVA_HOME=/opt/java/openjdk \
    PATH=/opt/ottla/bin:/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
COPY --from=build /dist /opt/ottla
COPY cli/src/main/resources/io/ottla/cli/local/jvm /opt/ottla/jvm
COPY docker/bin/jvm-flags docker/bin/train /opt/ottla/bin/
# An AOT cache is valid only for the exact JVM and jars that created it, so the caches are created in this stage. Each
# training run exits as soon as the application context is initialised. It does not bind a port, form a quorum or write
# data.
RUN /opt/ottla/bin/train
COPY docker/bin /opt/ottla/bin
# User 10001 owns the data directory, so that a new named volume gets the same owner.
RUN install -d -o 10001 -g 10001 /var/lib/ottla
ENV OTTLA_LOG_DIRS=/var/lib/ottla
USER 10001:10001
WORKDIR /var/lib/ottla
VOLUME /var/lib/ottla
# The client, internal, management and Kafka ports. A broker opens the Kafka port only if it has a KAFKA listener.
EXPOSE 8082 9090 9091 9092
HEALTHCHECK --interval=2s --timeout=100s --retries=3 --start-period=10m CMD ["/opt/ottla/bin/healthcheck", "readiness", "20", "60"]
# The start script uses exec, so the JVM runs as PID 1 and receives SIGTERM.
ENTRYPOINT ["/opt/ottla/bin/start"]
