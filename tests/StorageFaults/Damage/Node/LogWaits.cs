using System.Collections.Concurrent;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>Waits for the threads that write the log, and hands their reports on in a fixed order. So a seed always
/// takes the same course.</summary>
internal sealed class LogWaits : ILogWriterObserver, IDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);
    private readonly BlockingCollection<Report> _reports = [];

    public void OnSynced(long batch) => _reports.Add(new Report(batch, Slot: -1, IsPrepared: false, Error: null));

    public void OnPrepared(int slot, bool isPrepared) => _reports.Add(new Report(0, slot, isPrepared, Error: null));

    public void OnFailed(Exception error) => _reports.Add(new Report(0, Slot: -1, IsPrepared: false, error));

    /// <summary>Waits until the writes and allocations of a turn are done.</summary>
    /// <returns>The inputs for the next turn.</returns>
    /// <exception cref="LogFailedException">The writer has failed, which ends a node's process.</exception>
    public List<Action<NodeLoop>> Await(EngineOutput turn)
    {
        var inputs = new List<Action<NodeLoop>>();
        var lastBatch = turn.Logs.Count > 0 ? turn.Logs[^1].Number : 0;
        var synced = 0L;
        while (synced < lastBatch || inputs.Count < turn.Prepares.Count)
        {
            var report = Take();
            synced = Math.Max(synced, report.Batch);
            if (report.Slot >= 0)
            {
                inputs.Add(loop => loop.OnPrepared(report.Slot, report.IsPrepared));
            }
        }

        if (lastBatch > 0)
        {
            inputs.Add(loop => loop.OnSynced(lastBatch));
        }

        return inputs;
    }

    public void Dispose() => _reports.Dispose();

    private Report Take()
    {
        if (!_reports.TryTake(out var report, WaitMax))
        {
            throw new TimeoutException("The log's writer does not report.");
        }

        return report.Error is { } error ? throw new LogFailedException(error) : report;
    }

    private sealed record Report(long Batch, int Slot, bool IsPrepared, Exception? Error);
}
