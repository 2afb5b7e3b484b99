using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>A real PostgreSQL server in a temporary directory. Without one installed, its tests are skipped.</summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private readonly string _data = Path.Combine(Path.GetTempPath(), $"time-machine-postgres-{Guid.CreateVersion7()}");
    private ChildProcess? _process;
    private int _databaseCount;

    public int Port { get; } = FreePorts.First();

    /// <summary>A port on which nothing listens, unless the test itself does.</summary>
    public int SparePort => Port + 1;

    public string DataDirectory => _data;

    internal static SqlDatabase At(string hosts, string more = "Database=postgres") => new(new SqlSettings
    {
        Provider = SqlSettings.PostgreSql,
        ConnectionString = $"Host={hosts};Username=tm;Timeout=300;Command Timeout=300;Host Recheck Seconds=0;{more}",
    });

    /// <summary>Creates an empty database. The first call starts the server.</summary>
    internal async Task<SqlDatabase> CreateDatabaseAsync()
    {
        if (_process is null)
        {
            await StartAsync("ready to accept connections");
        }

        var name = $"test{++_databaseCount}";
        await new SqlClient(At($"127.0.0.1:{Port}")).ReadAsync($"CREATE DATABASE {name}");
        return At($"127.0.0.1:{Port}", $"Database={name}");
    }

    /// <summary>Creates an empty database, and returns its connection string. Its idle connections close soon, so
    /// that the pools do not add up to the server's limit.</summary>
    internal async Task<string> CreateConnectionStringAsync()
    {
        await using var connection = (await CreateDatabaseAsync()).CreateConnection();
        return $"{connection.ConnectionString};Connection Idle Lifetime=1;Connection Pruning Interval=1";
    }

    /// <summary>Starts the server, and returns the path of its self-signed certificate.</summary>
    /// <param name="certifiedAddress">The IP address in the certificate; null for a server without TLS.</param>
    internal async Task<string> StartWithAsync(string? certifiedAddress)
    {
        await CreateFilesAsync();
        var certificate = Path.Combine(_data, "server.crt");
        if (certifiedAddress is not null)
        {
            await ServerPrograms.RunAsync(
                "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=db", "-out", certificate,
                "-keyout", Path.Combine(_data, "server.key"), "-addext", $"subjectAltName=IP:{certifiedAddress}");
        }

        await StartAsync("ready to accept connections", $"--ssl={certifiedAddress is not null}");
        return certificate;
    }

    /// <summary>Starts the server as a standby that has lost its primary.</summary>
    /// <param name="isReadable">False for a server that responds as one does while it starts.</param>
    internal async Task StartStandbyAsync(bool isReadable)
    {
        await CreateFilesAsync();
        await File.WriteAllTextAsync(Path.Combine(_data, "standby.signal"), "");
        await StartAsync(
            isReadable ? "ready to accept read-only connections" : "entering standby mode",
            $"--hot_standby={isReadable}");
    }

    internal Task StartAgainAsync() => StartAsync("ready to accept connections");

    internal Task PromoteAsync() => ControlAsync("promote");

    /// <summary>The server refuses new connections, and runs until the open ones have ended.</summary>
    internal async Task BeginShutdownAsync()
    {
        await ControlAsync("stop", "--mode=smart", "--no-wait");
        await _process!.WaitForOutputAsync("received smart shutdown request");
    }

    internal async Task StopAsync()
    {
        using var process = _process;
        _process = null;
        if (process is { HasEnded: false })
        {
            await ControlAsync("stop", "--mode=immediate", "--no-wait");
            await process.StatusAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        if (Directory.Exists(_data))
        {
            Directory.Delete(_data, recursive: true);
        }
    }

    private async Task CreateFilesAsync()
    {
        Suite.Require(ServerPrograms.Find("initdb") is not null, "The PostgreSQL server is not installed.");
        if (!Directory.Exists(_data))
        {
            await ServerPrograms.RunAsync(
                "initdb", "--no-sync", "--username=tm", "--auth=trust", "--encoding=UTF8", "--wal-segsize=1", _data);

            // The server refuses all users but one.
            await File.WriteAllTextAsync(
                Path.Combine(_data, "pg_hba.conf"), "host all tm 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 reject");
        }
    }

    private async Task StartAsync(string awaitedLine, params string[] settings)
    {
        await CreateFilesAsync();
        _process = ServerPrograms.Start(
            "postgres", ["-D", _data, "-h", "127.0.0.1", "-p", $"{Port}", "-k", "", "--fsync=off", .. settings]);
        await Task.WhenAny(_process.WaitForOutputAsync(awaitedLine), _process.StatusAsync());
        Assert.Contains(awaitedLine, _process.Output, StringComparison.Ordinal);
    }

    private Task ControlAsync(params string[] args) =>
        ServerPrograms.RunAsync("pg_ctl", ["-D", _data, "--timeout=300", .. args]);
}
