using Microsoft.Extensions.Time.Testing;
using TimeMachine.Client;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Testing.Node;

/// <summary>A cluster of one node in memory, with the product's grains in front of it.</summary>
internal sealed class MemoryCluster : IDisposable
{
    private readonly SemaphoreSlim _advancing = new(1);

    /// <summary>When a failed entry of an outbox is ready again.</summary>
    private DateTimeOffset _nextFlush = DateTimeOffset.MaxValue;

    public MemoryCluster(FakeTimeProvider time)
    {
        var seal = new RouteSeal([new byte[32]]);
        (Time, Node, Sender) = (time, new SteppedNode(time), new RecordingSender(seal, time));
        Grains = LocalGrains.Create(Node, Node.Workers, Sender, seal, time);
    }

    public FakeTimeProvider Time { get; }

    public SteppedNode Node { get; }

    public RecordingSender Sender { get; }

    public IGrainFactory Grains { get; }

    /// <summary>For each pull route, a function that runs one due job. It returns false if there was none.</summary>
    public Dictionary<RouteKey, Func<CancellationToken, Task<bool>>> Workers { get; } = [];

    public SteppedWorkers Applications { get; } = new();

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
            await FlushAsync(cancellationToken).ConfigureAwait(false);
            await SendDueAsync(cancellationToken).ConfigureAwait(false);
            while (Time.GetUtcNow() < end)
            {
                Time.SetUtcNow(new[] { Node.NextEvent, _nextFlush, end }.Min());
                if (Time.GetUtcNow() >= _nextFlush)
                {
                    await FlushAsync(cancellationToken).ConfigureAwait(false);
                }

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
                await FlushAsync(cancellationToken).ConfigureAwait(false);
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
            if (Node.HasDueJob(route) && await runOne(cancellationToken).ConfigureAwait(false))
            {
                hasRun = true;
                await FlushAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        return hasRun;
    }

    /// <summary>Sends what the test or a handler has saved in an outbox.</summary>
    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        _nextFlush = DateTimeOffset.MaxValue;
        foreach (var (outbox, _) in Applications.Outboxes)
        {
            var next = Time.GetUtcNow() + await outbox.StepAsync(cancellationToken).ConfigureAwait(false);
            if (next < _nextFlush)
            {
                _nextFlush = next.Value;
            }
        }
    }
}
