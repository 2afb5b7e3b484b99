using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Shows the key of an Orleans client to the nodes, and ends the start of the client if they refuse it.
/// </summary>
internal sealed class ClientLogin(string key)
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);

    /// <summary>Another node may still accept a key, if it is being added to the settings of one after the other.
    /// </summary>
    private static readonly TimeSpan OtherNodesMax = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<UnauthorizedAccessException> _refused =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile bool _wasAccepted;

    public async Task GreetAsync(ConnectionContext link)
    {
        using var limit = new CancellationTokenSource(AnswerMax);
        if (await ClientGreeting.FindRefusalAsync(link, key, limit.Token) is { } refusal)
        {
            _refused.TrySetResult(refusal);
            throw refusal;
        }

        _wasAccepted = true;
    }

    /// <summary>Wraps a hosted service if it is the Orleans client.</summary>
    public object Guard(object service) =>
        service is IClusterClient and IHostedService client ? new GuardedClient(this, client) : service;

    private async Task StartAsync(IHostedService client, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var start = client.StartAsync(stop.Token);
        var refused = _refused.Task.WaitAsync(CancellationToken.None);
        if (await Task.WhenAny(start, refused) != start)
        {
            await Task.WhenAny(start, Task.Delay(OtherNodesMax, cancellation));
            await (_wasAccepted ? Task.CompletedTask : stop.CancelAsync());
        }

        try
        {
            await start;
        }
        catch (Exception error) when (!_wasAccepted && refused.IsCompleted)
        {
            throw new UnauthorizedAccessException((await refused).Message, error);
        }
    }

    private sealed class GuardedClient(ClientLogin login, IHostedService client) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => login.StartAsync(client, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => client.StopAsync(cancellationToken);
    }
}
