# Build from the root of the source tree:
#   docker build -f deploy/container/Dockerfile -t time-machine .

FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
COPY . .
RUN dotnet restore --locked-mode deploy/Cli \
    && dotnet publish -c Release --no-restore deploy/Cli -o /app \
    && mv /app/TimeMachine.Cli /app/tm

FROM mcr.microsoft.com/dotnet/aspnet:10.0
WORKDIR /app
COPY --from=build /app .
RUN mkdir /data && chown "$APP_UID" /data
USER $APP_UID
ENV TIMEMACHINE_NODE__DATADIRECTORY=/data/data \
    TIMEMACHINE_NODE__LOGDIRECTORY=/data/raft \
    TIMEMACHINE_LISTEN__LINKPORT=12111
VOLUME /data
# SIGTERM: leaders are handed over, which takes up to 12 s; stop with a grace of 60 s.
STOPSIGNAL SIGTERM
EXPOSE 8001 11111 30001
EXPOSE $TIMEMACHINE_LISTEN__LINKPORT
ENTRYPOINT ["dotnet", "TimeMachine.Silo.dll"]
