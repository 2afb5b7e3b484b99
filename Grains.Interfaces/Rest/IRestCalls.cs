namespace TimeMachine.Grains.Interfaces;

/// <summary>The REST interface offers this service to <see cref="IRestGrain"/>.</summary>
internal interface IRestCalls
{
    /// <inheritdoc cref="IRestGrain.SendAsync"/>
    public Task<RestReply> SendAsync(RestMessage request, CancellationToken cancellationToken);
}
