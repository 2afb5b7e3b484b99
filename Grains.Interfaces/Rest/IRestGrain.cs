namespace TimeMachine.Grains.Interfaces;

/// <summary>Carries the requests of the .NET client to a node's REST operations. The key has no meaning for the node.
/// Orleans sends all calls of one key through the same gateway.</summary>
/// <remarks>Source: docs/adr/0097-the-orleans-client-carries-rest.md.</remarks>
[Alias("timemachine.rest")]
internal interface IRestGrain : IGrainWithStringKey
{
    /// <summary>Runs one request with the key of the connection. The caller limits the time with its token.</summary>
    [ResponseTimeout("00:05:00")]
    [Alias("send")]
    public Task<RestReply> SendAsync(RestMessage request, CancellationToken cancellationToken);
}
