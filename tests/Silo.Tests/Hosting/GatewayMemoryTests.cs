using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api;
using TimeMachine.Api.Connections;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Hosting;

public sealed class GatewayMemoryTests
{
    [Fact]
    public async Task Orleans_clients_count_in_the_budget_for_bodies_and_get_an_eighth_of_it()
    {
        using var place = new NodePlace();
        var settings = SettingsReader.Read(place.Args("--Api:BodiesMibMax=64"), new Dictionary<string, string>());
        var secret = new ClusterSecret(new byte[ClusterSecret.SecretBytes]) { RouteKeys = [new byte[32]] };
        var entry = new SqlEntry(new SqlDatabase(settings.Sql), secret, Generation: 1);
        await using var node = SiloHost.Build(settings, entry, (_, reason) => Assert.Fail(reason), TimeProvider.System);
        var gate = node.Services.GetRequiredKeyedService<ConnectionGate>(ConnectionGate.Gateway);
        var byDescriptors = ConnectionLimits.Of(max: 0, descriptorPart: 16, partMax: 4_000).Max;

        while (gate.TryEnter(new DefaultConnectionContext()) is { } client)
        {
            client.BeginRequest();
        }

        Assert.Equal(Math.Min(byDescriptors, 256), gate.Count);
        Assert.Equal(gate.Count * 32 * 1024, node.Services.GetRequiredService<ApiMemory>().BodyBytes);
    }
}
