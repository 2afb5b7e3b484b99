using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Serialization;
using TimeMachine.Core.Primitives;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>The caller of another node's grain can tell an outage from a defect.</summary>
public sealed class RemoteExceptionTests
{
    [Fact]
    public async Task An_exception_keeps_its_kind_and_its_cause_on_its_way_from_a_node()
    {
        using var place = new NodePlace();
        await using var node = Build(place);
        await using var client = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var refused = new NpgsqlException("down", new SocketException((int)SocketError.ConnectionRefused));
        Exception[] outages =
        [
            new OrleansException("storage", refused), refused, new NodeDownException("down"),
            new OrleansException("storage", new PostgresException("read-only", "ERROR", "ERROR", "25006")),
        ];

        var defect = Send(new InvariantViolationException("the cause"));

        Assert.All(outages, outage => Assert.True(Outages.IsOutage(Send(outage)), $"{Send(outage)}"));
        Assert.False(Outages.IsOutage(defect));
        Assert.Contains("the cause", $"{defect}", StringComparison.Ordinal);

        Exception Send(Exception error) => client.GetRequiredService<Serializer>()
            .Deserialize<Exception>(node.Services.GetRequiredService<Serializer>().SerializeToArray(error))!;
    }

    private static WebApplication Build(NodePlace place)
    {
        var settings = SettingsReader.Read(place.Args(), new Dictionary<string, string>());
        var secret = new ClusterSecret(new byte[ClusterSecret.SecretBytes]) { RouteKeys = [new byte[32]] };
        var entry = new SqlEntry(new SqlDatabase(settings.Sql), secret, Generation: 1);
        return SiloHost.Build(settings, entry, (_, reason) => Assert.Fail(reason), TimeProvider.System);
    }
}
