using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Keeps the jobs of the next minute in memory. New jobs come from applied entries, older ones from a scan of
/// the due index. The window shrinks when the memory is full.</summary>
internal sealed class DueWindow(
    TriggerContext context, LedGroups groups, TurnBuffer buffer, WaitingJobs waiting, Overflows overflows)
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
    /// <returns>The time for the next call; Never during a scan.</returns>
    public MonoMs Run(LedGroup group)
    {
        if (group.Window.IsScanning)
        {
            return MonoMs.Never;
        }

        if (!group.Clock.IsValid)
        {
            return context.Now + WaitingJobs.FullRetryMs;
        }

        Grow();
        var missingMs = group.Clock.Now + (_windowMs / 2) - group.Window.Position.Due;
        if (missingMs <= 0)
        {
            return context.Now + (1 - missingMs);
        }

        var room = Options.ArmedMax - waiting.Count;
        if (room <= 0)
        {
            return context.Now + WaitingJobs.FullRetryMs;
        }

        var to = group.Clock.Now + _windowMs;
        buffer.Scan(group, group.Window, to, Math.Min(room, Options.ScanRowsMax), answer => OnScanned(group, answer));
        return MonoMs.Never;
    }

    private void OnScanned(LedGroup group, in ScanAnswer answer)
    {
        var hasTakenAll = group.Window.TakeJobs(answer, waiting, job =>
        {
            if (waiting.TryAdopt(group, job))
            {
                overflows.AddOrOverflow(group, job);
            }
        });
        group.Sweep.HasForgotten |= !hasTakenAll;
        groups.SetTimer(group, context.Now);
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
