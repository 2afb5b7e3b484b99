using Microsoft.Extensions.Time.Testing;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Testing.Node;

/// <summary>A cluster of one node in memory, with the product's grains in front of it.</summary>
internal sealed class MemoryCluster : IDisposable
{
    private readonly SemaphoreSlim _advancing = new(1);

    public MemoryCluster(FakeTimeProvider time)
    {
        var seal = new RouteSeal([new byte[32]]);
        (Time, Node, Sender) = (time, new SteppedNode(time), new RecordingSender(seal, time));
        Grains = LocalGrains.Create(Node, Sender, seal, time);
    }

    public FakeTimeProvider Time { get; }

    public SteppedNode Node { get; }

    public RecordingSender Sender { get; }

    public IGrainFactory Grains { get; }

    /// <summary>For each pull route, a function that runs one due job. It returns false if there was none.</summary>
    public Dictionary<RouteKey, Func<CancellationToken, Task<bool>>> Workers { get; } = [];

    /// <inheritdoc cref="TimeMachineTestServer.AdvanceAsync"/>
    public async Task AdvanceAsync(TimeSpan by, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        if (!await _advancing.WaitAsync(0, cancellationToken).ConfigureAwait(false))
        {
            throw new InvalidOperationException("The clock is already being advanced.");
        }

        try
        {
            var end = Time.GetUtcNow() + by;
            await SendDueAsync(cancellationToken).ConfigureAwait(false);
            while (Time.GetUtcNow() < end)
            {
                Time.SetUtcNow(Node.NextEvent is var next && next < end ? next : end);
                await SendDueAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            _advancing.Release();
        }
    }

    public void Dispose()
    {
        Node.Dispose();
        _advancing.Dispose();
    }

    private async Task SendDueAsync(CancellationToken cancellationToken)
    {
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            while (Node.TakeAttempt() is { } attempt)
            {
                Node.End(attempt, await Sender.SendAsync(attempt.Request, cancellationToken).ConfigureAwait(false));
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        while (await RunWorkersAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <returns>Whether a job has run. Its handler may have created others that are due.</returns>
    private async Task<bool> RunWorkersAsync(CancellationToken cancellationToken)
    {
        var hasRun = false;
        foreach (var (route, runOne) in Workers)
        {
            hasRun |= Node.HasDueJob(route) && await runOne(cancellationToken).ConfigureAwait(false);
        }

        return hasRun;
    }
}
