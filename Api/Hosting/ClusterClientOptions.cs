using System.Data.Common;
using System.Net;
using Microsoft.Data.Sqlite;
using Npgsql;
using Orleans.Configuration;
using TimeMachine.Api.Tls;

namespace TimeMachine.Api.Hosting;

/// <summary>The settings of the separate process: which cluster it serves, and how it finds the nodes.</summary>
internal sealed class ClusterClientOptions
{
    private const string ClusterIdKey = "TimeMachine:Cluster:Id";
    private const string ProviderKey = "TimeMachine:Sql:Provider";
    private const string ConnectionKey = "TimeMachine:Sql:ConnectionString";
    private const string GatewaysKey = "TimeMachine:Client:Gateways";
    private const string KeyFileKey = "TimeMachine:Client:KeyFile";
    private const string Sqlite = "sqlite";
    private const string PostgreSql = "postgresql";

    /// <summary>Must equal the service id of the nodes.</summary>
    private const string ServiceId = "timemachine";

    private const string PlainHint =
        $"A node does so that stops, that has {TlsSettings.Section} (then this process needs the three files too), or "
        + $"that needs an API key (then this process needs {KeyFileKey}).";

    private const int BusySeconds = 5;
    private readonly string _clusterId;
    private readonly string _provider;
    private readonly string _connectionString;
    private readonly string[] _gateways;
    private readonly string _keyFile;
    private readonly TlsSettings _tls = new();

    /// <summary>Reads the settings of the nodes, and gateway addresses for deployments without SQL.</summary>
    /// <exception cref="InvalidOperationException">A setting is unknown or has the wrong type.</exception>
    public ClusterClientOptions(IConfiguration configuration)
    {
        _clusterId = configuration[ClusterIdKey] ?? "time-machine";
        _provider = configuration[ProviderKey] ?? Sqlite;
        _connectionString = configuration[ConnectionKey] ?? "";
        _gateways = [.. configuration.GetSection(GatewaysKey).GetChildren().Select(gateway => gateway.Value ?? "")];
        _keyFile = configuration[KeyFileKey] ?? "";
        configuration.GetSection(TlsSettings.Section)
            .Bind(_tls, binding => binding.ErrorOnUnknownConfiguration = true);
    }

    /// <summary>Returns a message that names a bad setting, or null. It never quotes the connection string.</summary>
    public string? FindProblem()
    {
        if (_clusterId.Length == 0)
        {
            return $"{ClusterIdKey} is empty: give the name that the nodes have.";
        }

        if (_tls.FindProblems().ToList() is { Count: > 0 } problems)
        {
            return string.Join('\n', problems);
        }

        if (_keyFile.Length > 0 && !File.Exists(_keyFile))
        {
            return $"{KeyFileKey} '{_keyFile}' is no file.";
        }

        if (_gateways.Length > 0)
        {
            return FindBadGateway() ?? FindOpenGateway();
        }

        if (_provider is not (Sqlite or PostgreSql))
        {
            return $"{ProviderKey} '{_provider}' is refused. Allowed: {Sqlite}, {PostgreSql}.";
        }

        if (_connectionString.Length == 0)
        {
            return $"{ConnectionKey} is empty: give the one of the nodes, or the gateways of some in {GatewaysKey}.";
        }

        try
        {
            return Connection() is NpgsqlConnectionStringBuilder { Host.Length: > 0 }
                or SqliteConnectionStringBuilder { DataSource.Length: > 0 } ? null : RefusedConnection();
        }
        catch (Exception found) when (found is ArgumentException or FormatException or KeyNotFoundException)
        {
            // The exception's message may quote a password.
            return RefusedConnection();
        }
    }

    /// <summary>Configures an Orleans client that retries until it finds the cluster.</summary>
    /// <exception cref="InvalidDataException">A TLS file is invalid.</exception>
    public void Apply(IClientBuilder client)
    {
        AddLinks(client.Services);
        if (_keyFile.Length > 0)
        {
            client.UseApiKey(KeyIn(_keyFile), retryIfRefused: true);
        }

        client.Configure<ClusterOptions>(cluster =>
        {
            cluster.ClusterId = _clusterId;
            cluster.ServiceId = ServiceId;
        });
        client.UseConnectionRetryFilter<ClusterSearch>();
        if (_gateways.Length > 0)
        {
            client.UseStaticClustering([.. _gateways.Select(IPEndPoint.Parse)]);
            return;
        }

        client.UseAdoNetClustering(sql =>
        {
            // Orleans names the SQLite provider after another package than the one it loads.
            sql.Invariant = _provider == Sqlite ? "System.Data.SQLite" : "Npgsql";
            sql.ConnectionString = Connection().ConnectionString;
        });
    }

    private static string KeyIn(string file)
    {
        try
        {
            return ClientGreeting.KeyOf(File.ReadAllText(file));
        }
        catch (ArgumentException none)
        {
            throw new InvalidDataException($"{KeyFileKey} '{file}' has no API key.", none);
        }
    }

    private string? FindBadGateway()
    {
        var bad = _gateways.FirstOrDefault(one => !IPEndPoint.TryParse(one, out var read) || read.Port == 0);
        return bad is null ? null : $"{GatewaysKey} has '{bad}'. Allowed: an IP address with a port.";
    }

    /// <summary>The same rule as for nodes: outside loopback, TLS is required unless it is explicitly waived.</summary>
    private string? FindOpenGateway()
    {
        var open = _gateways.FirstOrDefault(one => !IPAddress.IsLoopback(IPEndPoint.Parse(one).Address));
        return open is null || _tls.HasFiles() || _tls.AllowPlain
            ? null
            : $"{GatewaysKey} has '{open}', off loopback: that needs the three files of {TlsSettings.Section}, or "
                + $"{TlsSettings.Section}:{nameof(TlsSettings.AllowPlain)}=true where nobody else can reach it.";
    }

    /// <summary>Adds TLS to the connections to nodes. Without TLS, logs the connections that a node refuses.</summary>
    private void AddLinks(IServiceCollection services)
    {
        var files = _tls.HasFiles() ? TlsFiles.Load(_tls) : null;
        var tls = files is null ? null : new MutualTls(files);
        if (files is not null)
        {
            services.AddSingleton(files);
        }

        services.AddOptions<ClientConnectionOptions>().Configure<ILoggerFactory, TimeProvider>(
            (connections, logs, clock) =>
            {
                var refused = new RefusedLinks(logs.CreateLogger<RefusedLinks>(), clock);
                connections.ConfigureConnection(pipe => pipe.Use(next => tls is null
                    ? link => SilentCloseDetector.WatchAsync(link, next, () => refused.TellSilence(link, PlainHint))
                    : link => tls.AsClientAsync(link, next, refused)));
            });
    }

    private string RefusedConnection() =>
        $"{ConnectionKey} is refused. Allowed: a connection string for {_provider}, with the place of the database.";

    /// <summary>Connects as the nodes do, but never creates a missing SQLite file.</summary>
    private DbConnectionStringBuilder Connection() => _provider == PostgreSql
        ? PostgresTls.Read(_connectionString)
        : new SqliteConnectionStringBuilder(_connectionString)
        {
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = BusySeconds,
        };
}
