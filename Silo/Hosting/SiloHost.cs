using Orleans.Serialization;
using TimeMachine.Api;
using TimeMachine.Api.Gateways;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Cluster;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Monitoring;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Builds the host of a node that is a silo.</summary>
internal static class SiloHost
{
    // The node is closed before its host stops, so this time is for Orleans.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(40);

    /// <summary>The SQL schema must exist. <paramref name="cannotStart"/> is called if the node cannot open its disk,
    /// and must end the process.</summary>
    /// <exception cref="BadSettingsException">A file that the settings name is invalid.</exception>
    public static WebApplication Build(
        SiloSettings settings, SqlEntry entry, Action<NodeStartProblem, string> cannotStart, TimeProvider time)
    {
        var (sql, secret, generation) = entry;
        var host = new ProcessHost(settings, cannotStart);
        Telemetry.Add(host.Builder, settings);
        var options = host.NodeOptions with
        {
            ClusterIdentity = secret.Identity,
            CallToken = secret.CallToken,
            AuditCategory = ApiOptions.AuditCategory,
            RouteKeys = secret.RouteKeys,
        };
        var services = host.Builder.Services;
        services.Configure<HostOptions>(limits => limits.ShutdownTimeout = StopMax);
        PortHandover.AddTo(services);
        services.AddHostedService<CertificateWatch>();
        services.AddSingleton<ILocalSiloDetails>(new LocalSilo(settings, generation));
        SteadyClock.AddTo(services);
        host.Builder.Host.UseOrleans(silo =>
        {
            var links = OrleansSetup.Add(silo, settings, sql, secret);
            silo.AddTimeMachineNode(options with { Links = settings.Listen.UsesLinks ? links : null });
        });
        services.Configure<ExceptionSerializationOptions>(AllowExceptions);
        SqlRepairLoop.AddTo(services, settings, sql, secret);
        StartObstacles.AddTo(services, settings);

        // Orleans clients use the REST operations even if the HTTP port does not serve them.
        GatewayRequests.AddTo(services);
        var app = host.Build(options, time);
        if (settings.Api.Enabled)
        {
            app.Services.GetRequiredService<GatewayRequests>().ShareOperationsOf(app);
        }

        return app;
    }

    // Orleans sends only exceptions of known namespaces to a caller, and replaces others by an error of its serializer.
    // An outage of PostgreSQL would then look like a defect, and a defect would lose its cause.
    private static void AllowExceptions(ExceptionSerializationOptions options) =>
        options.SupportedNamespacePrefixes.UnionWith(["Npgsql", "TimeMachine"]);
}
