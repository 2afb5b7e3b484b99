# Build from the root of the source tree:
#   docker build -f deploy/container/Dockerfile -t time-machine .
# deploy/release/oci.sh builds an image with the same programs and settings, without a container engine.

ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG BASE_IMAGE=mcr.microsoft.com/dotnet/runtime-deps:11.0

FROM $SDK_IMAGE AS build
WORKDIR /source
COPY . .
RUN dotnet publish deploy/Cli -c Release --use-current-runtime --self-contained -p:PublishReadyToRun=true \
        -p:RunAnalyzers=false -o /image/app \
    && mv /image/app/TimeMachine.Cli /image/app/tm \
    && mkdir /image/data /image/backups

FROM $BASE_IMAGE
LABEL org.opencontainers.image.title=time-machine org.opencontainers.image.licenses=MIT
COPY --from=build /image/app /app
COPY --from=build --chown=1654:1654 /image/data /data
# A new volume gets the owner of the directory on which it is mounted.
COPY --from=build --chown=1654:1654 /image/backups /backups
USER 1654:1654
WORKDIR /data
# The base image sets ASPNETCORE_HTTP_PORTS, but a node takes its port from its settings.
ENV PATH=/app:/usr/bin:/bin \
    ASPNETCORE_HTTP_PORTS= \
    TIME_MACHINE_IN_IMAGE=true \
    TIMEMACHINE_NODE__DATADIRECTORY=/data/data \
    TIMEMACHINE_NODE__LOGDIRECTORY=/data/raft \
    TIMEMACHINE_LISTEN__LINKPORT=12111
VOLUME /data
# SIGTERM: leaders are handed over, which takes up to 12 s; stop with a grace of 60 s.
STOPSIGNAL SIGTERM
EXPOSE 8001 11111 30001
EXPOSE $TIMEMACHINE_LISTEN__LINKPORT
HEALTHCHECK --interval=15s --timeout=10s --start-period=300s --retries=3 CMD ["/app/tm", "node", "ready"]
ENTRYPOINT ["/app/TimeMachine.Silo"]
