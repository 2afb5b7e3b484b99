using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Testing.Node;

/// <content>Decides how far the clock may jump. A node has timers every few milliseconds, and a year of them would take
/// hours. So the clock skips all time in which no job is due. To the node, that looks like a paused process.</content>
internal sealed partial class SteppedNode
{
    /// <summary>A jump ends this long before a job is due, so that the job is claimed as usual.</summary>
    private const int LeadMs = 32;

    /// <summary>After this time, the engine has counted a waiting job as late, and knows the reason.</summary>
    private const int LateAfterMs = 1_500;

    private const int ScanRowsMax = 4;
    private MonoMs _lastActivity;

    /// <summary>Caches the result of a scan until the jobs change.</summary>
    private UnixMs _nextDue;

    /// <summary>The number of jobs that schedules had created at that scan.</summary>
    private long _occurrenceCount;

    /// <summary>The earliest time at which a job or a schedule needs the node.</summary>
    public DateTimeOffset NextEvent =>
        Read(loop => _clock.TimeOf(MonoMs.Min(NextOfJobs(loop), NextOfSchedules(loop))));

    private MonoMs NextOfJobs(NodeLoop loop)
    {
        var (now, wall) = _clock.Sample();
        var isKnown = _nextDue > wall && _occurrenceCount == loop.Core.Tally.OccurrenceCount;
        (_nextDue, _occurrenceCount) = (isKnown ? _nextDue : NextDue(loop, wall), loop.Core.Tally.OccurrenceCount);
        var opening = loop.Core.Trigger.Hours.FindNextOpening() ?? _nextDue;
        var due = now + Math.Min(_nextDue - wall, Math.Max(1, opening - wall));
        if (due - now <= LeadMs)
        {
            _lastActivity = due;
            return MonoMs.Min(due, loop.NextDeadline);
        }

        return IsBusy(loop) ? MonoMs.Min(due + -LeadMs, loop.NextDeadline) : due + -LeadMs;
    }

    private MonoMs NextOfSchedules(NodeLoop loop)
    {
        var (now, wall) = _clock.Sample();
        return ((JobStateMachine)loop.Core.Find(VNode)!.Machine).NextWake switch
        {
            null => MonoMs.Never,
            { } wake when wake > wall => now + (wake - wall),
            _ => loop.NextDeadline,
        };
    }

    /// <summary>Returns a future time before which no job becomes due.</summary>
    private static UnixMs NextDue(NodeLoop loop, UnixMs now)
    {
        var jobs = (JobStateMachine)loop.Core.Find(VNode)!.Machine;
        var found = new List<DueJob>();
        var from = new DuePosition(now + 1, default);
        var end = jobs.ScanDue(from, now + CenturyMs, ScanRowsMax, found, out _);
        return found.Count > 0 ? found[0].Due : end.Due;
    }

    /// <summary>Whether a job is due that the passing of time can release. Time ends neither a pause nor the wait for
    /// a worker. The clock jumps to the opening of a closed route.</summary>
    private bool IsBusy(NodeLoop loop)
    {
        var trigger = loop.Core.Trigger;
        if (trigger.ClaimCount > 0 || !trigger.Hours.HasDueJobsWhileOpen)
        {
            return trigger.ClaimCount > 0;
        }

        var late = trigger.FindLate();
        var reasons = Array.FindAll(Enum.GetValues<LateReason>(), reason => late.CountOf(reason) > 0);
        return loop.Now - _lastActivity < LateAfterMs || reasons.Length == 0
            || reasons.Any(static reason => reason is not (LateReason.Paused or LateReason.NoWorker));
    }
}
