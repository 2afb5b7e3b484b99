using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;
using TimeMachine.Api.Hosting;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>A PostgreSQL on another machine must prove who it is.</summary>
public sealed class PostgresTlsTests
{
    [Theory]
    [InlineData("Host=db", SslMode.VerifyFull)]
    [InlineData("Server=10.0.0.5:5433", SslMode.VerifyFull)]
    [InlineData("Host=localhost.example", SslMode.VerifyFull)]
    [InlineData("Host=127.0.0.1, db:5433", SslMode.VerifyFull)]
    [InlineData("Host=db;Password='SSL Mode=Disable';Trust Server Certificate=true", SslMode.VerifyFull)]
    [InlineData("Host=db;SSL Mode=", SslMode.VerifyFull)]
    [InlineData("Host=db;sslmode=prefer", SslMode.Prefer)]
    [InlineData("Host=db;SSL Mode=Disable", SslMode.Disable)]
    [InlineData("Host=LocalHost:5433,127.0.0.2,::1,[::1]:5433", SslMode.Prefer)]
    [InlineData("Host=/run/postgresql,@abstract", SslMode.Prefer)]
    public void A_host_on_another_machine_is_verified_unless_a_mode_is_named(string given, SslMode mode) =>
        Assert.Equal(mode, new NpgsqlConnectionStringBuilder(Open(given).ConnectionString).SslMode);

    [Fact]
    public void The_separate_REST_process_verifies_it_too()
    {
        string[] args = ["TimeMachine:Sql:Provider=postgresql", "TimeMachine:Sql:ConnectionString=Host=db"];
        var options = new ClusterClientOptions(new ConfigurationBuilder().AddCommandLine(args).Build());

        using var host = new HostBuilder().UseOrleansClient(options.Apply).Build();

        var sql = host.Services.GetRequiredService<IOptions<AdoNetClusteringClientOptions>>().Value;
        Assert.Equal(SslMode.VerifyFull, new NpgsqlConnectionStringBuilder(sql.ConnectionString).SslMode);
    }

    [Theory, Extended]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_node_refuses_a_server_that_it_cannot_verify_and_each_remedy_works(bool hasTls, bool isList)
    {
        await using var server = new PostgresServer();
        var root = await server.StartWithAsync(hasTls ? "127.0.0.1" : null);
        var host = $"127.0.0.1:{server.Port}";
        var hosts = isList ? $"127.0.0.1:{server.SparePort},{host}" : host;

        await StartAssert.EndsWithStatus2Async(AsIfRemote(hosts), "add 'Root Certificate=FILE'");

        await new SqlClient(AsIfRemote(hosts, "SSL Mode=Prefer")).ReadAsync("SELECT 'a'");
        if (hasTls)
        {
            var verified = new SqlClient(AsIfRemote(hosts, $"Root Certificate={root}"));
            const string IsEncrypted = "SELECT ssl::text FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
            Assert.Equal(["true"], await verified.ReadAsync(IsEncrypted));
        }
    }

    [Fact, Extended]
    public async Task A_trusted_certificate_for_another_name_is_refused()
    {
        await using var server = new PostgresServer();
        var root = await server.StartWithAsync(certifiedAddress: "127.0.0.2");
        var database = AsIfRemote($"127.0.0.1:{server.Port}", $"Root Certificate={root}");

        await StartAssert.EndsWithStatus2Async(database, "add 'SSL Mode=Prefer'");
    }

    private static SqlDatabase Open(string connectionString) =>
        new(new SqlSettings { Provider = SqlSettings.PostgreSql, ConnectionString = connectionString });

    /// <summary>Connects to loopback with the settings that a node uses for another machine.</summary>
    private static SqlDatabase AsIfRemote(string hosts, string more = "")
    {
        var remote = PostgresServer.At("db", "Database=postgres;" + more).ConnectionString;
        return Open(new NpgsqlConnectionStringBuilder(remote) { Host = hosts }.ToString());
    }
}
