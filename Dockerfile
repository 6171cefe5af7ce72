# Flare's image from its sources, which may be a git address:  docker build -t flare https://…/flare.git
# Where there is no Docker, ./flare package --image makes the same one.
FROM maven:3.10-eclipse-temurin-25 AS build
RUN apt-get update && apt-get install -y --no-install-recommends e2fsprogs curl wget
WORKDIR /flare
COPY . .
RUN ./flare package --rootfs

FROM scratch
COPY --from=build /flare/target/rootfs/ /
# Half of the container's memory is for the heap, the other half for RocksDB and the network's buffers.
ENV PATH=/usr/bin:/bin \
    FLARE_DATA_DIR=/data \
    FLARE_BIND=0.0.0.0 \
    FLARE_ALLOW_MINCORE=true \
    FLARE_JAVA_OPTS="-XX:MaxRAMPercentage=50 -XX:-UsePerfData"
USER 10001
WORKDIR /data
VOLUME /data
EXPOSE 8000 8001
HEALTHCHECK --interval=10s --timeout=6s --start-period=60s CMD ["flare", "ready"]
ENTRYPOINT ["flare"]
CMD ["server"]
