using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Orleans;

/// <summary>Asks the node at each call, because an address may lead to another cluster after a restore.</summary>
internal sealed class StoreService(GrainId id, Silo silo, ILoggerFactory logs, TimeMachineClient client)
    : GrainService(id, silo, logs), IStoreService
{
    /// <summary>Returns a text that is the same for all clients of one database.</summary>
    /// <returns>Null if the node is of an earlier release, which does not say.</returns>
    public static async Task<string?> DescribeAsync(TimeMachineClient client, CancellationToken token)
    {
        var request = new RestRequest(HttpMethod.Get, RestPath.Of("database", client.Database));
        var response = await client.SendAsync(request, token).ConfigureAwait(true);
        return JsonNode.Parse(response.Body)?["fingerprint"] is { } fingerprint
            ? $"the database '{client.Database}' of the store {fingerprint}"
            : null;
    }

    public Task PingAsync() => Task.CompletedTask;

    public Task<string?> DescribeStoreAsync() => DescribeAsync(client, CancellationToken.None);
}
