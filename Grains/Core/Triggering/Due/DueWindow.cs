using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Keeps the jobs of the next minute in memory. New jobs come from applied entries, older ones from a scan of
/// the due index. The window shrinks when the memory is full.</summary>
internal sealed class DueWindow(TriggerContext context, TurnBuffer buffer, WaitingJobs waiting, Overflows overflows)
{
    private int _windowMs = context.Options.WindowMs;

    private TriggerOptions Options => context.Options;

    /// <summary>Adds a job to memory, unless it is already in memory or lies beyond the window.</summary>
    public void Add(LedGroup group, in DueJob job)
    {
        if (!waiting.TrySupersede(group, job) || !group.Window.Covers(job.Due, job.Key))
        {
            return;
        }

        ShrinkIfFull();
        if (waiting.IsFull)
        {
            group.ReadAgain(job.Due, job.Key);
            return;
        }

        overflows.AddOrOverflow(group, job);
    }

    /// <summary>Continues the scan if less than half of the window is in memory.</summary>
    /// <returns>The time for the next call.</returns>
    public MonoMs Run(LedGroup group)
    {
        var window = group.Window;
        if (window.ScanId != 0)
        {
            if (context.Now - window.ScanSince < Options.ScanLostMs)
            {
                return window.ScanSince + Options.ScanLostMs;
            }

            group.Scans.End(window.ScanId);
            window.GiveUpScan(context.Now);
        }

        if (!group.Clock.IsValid)
        {
            return context.Now + WaitingJobs.FullRetryMs;
        }

        Grow();
        var missingMs = group.Clock.Now + (_windowMs / 2) - window.Position.Due;
        if (missingMs <= 0)
        {
            return context.Now + (1 - missingMs);
        }

        var room = Options.ArmedMax - waiting.Count;
        if (room <= 0)
        {
            return context.Now + WaitingJobs.FullRetryMs;
        }

        Read(group, Math.Min(room, Options.ScanRowsMax));
        return window.ScanSince + Options.ScanLostMs;
    }

    public void OnScanned(LedGroup group, in ScanAnswer answer)
    {
        var next = answer.Next;
        foreach (var job in answer.Jobs)
        {
            if (waiting.IsFull)
            {
                next = new DuePosition(job.Due, job.Key);
                group.Sweep.HasForgotten = true;
                break;
            }

            if (!waiting.IsKnownOrSpilled(group, job) && waiting.TrySupersede(group, job))
            {
                overflows.AddOrOverflow(group, job);
            }
        }

        group.Window.EndScan(next);
    }

    private void Read(LedGroup group, int rowsMax)
    {
        var window = group.Window;
        var to = group.Clock.Now + _windowMs;
        window.BeginScan(context.NextId(), to, context.Now);
        buffer.Scan(group, new ScanRequest(
            group.Id, window.ScanId, ScanKind.Due, default, window.Position, to, rowsMax));
    }

    private void Grow()
    {
        if (waiting.Count < Options.ArmedMax / 4 && _windowMs < Options.WindowMs)
        {
            _windowMs = Math.Min(_windowMs * 2, Options.WindowMs);
        }
    }

    private void ShrinkIfFull()
    {
        if (!waiting.IsFull || _windowMs <= Options.WindowMinMs)
        {
            return;
        }

        _windowMs = Math.Max(_windowMs / 2, Options.WindowMinMs);
        context.Counters.WindowHalved++;
        waiting.EvictBeyond(_windowMs);
    }
}
