using System.IO;
using System.Linq;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>Visits a node's stores in the order of their groups, and then its log, once in each period. One step runs
/// at a time, in the background, and a pause follows it.</summary>
internal abstract class DiskPass(NodeLoop loop, LoopPorts ports, string name, long periodMs)
{
    private const long PauseMsMax = 60_000;

    /// <summary>A short period shortens the waits too.</summary>
    private const int WaitsPerPeriodMin = 50;

    /// <summary>A step that fails this often is skipped, so that one bad sector does not hide other damage.</summary>
    private const int TriesMax = 3;

    /// <summary>After an incomplete pass, the next one is due after the period divided by this number.</summary>
    private const int RepeatPart = 8;

    private int _failureCount;

    public PassProgress Progress { get; private set; } = new();

    /// <summary>When the next step is due; never while one runs.</summary>
    public MonoMs NextAt { get; private set; } = MonoMs.Never;

    public long PeriodMs => periodMs;

    /// <summary>The number of complete passes since the start.</summary>
    public long CompletedCount { get; private set; }

    /// <summary>Called after each step.</summary>
    public required Action<DiskPass> OnProgress { get; init; }

    protected NodeLoop Loop => loop;

    protected LoopPorts Ports => ports;

    /// <summary>The pause after the start, after a failure, and while a step must wait, in ms.</summary>
    protected long WaitMs => Math.Min(PauseMsMax, periodMs / WaitsPerPeriodMin);

    private MonoMs DueAt => Progress.BegunAt + (Progress.HasGap ? periodMs / RepeatPart : periodMs);

    public void Resume(PassProgress progress)
    {
        Progress = progress;
        Wait();
    }

    /// <summary>Begins the next step if it is due.</summary>
    public void Advance(MonoMs now)
    {
        if (now < NextAt)
        {
            return;
        }

        if (!Progress.IsRunning && now < DueAt)
        {
            NextAt = DueAt;
            OnProgress(this);
            return;
        }

        if (!Progress.IsRunning)
        {
            Progress = Progress with { IsRunning = true, HasGap = false, Group = 0, Place = default, BegunAt = now };
            OnBegun();
        }

        NextAt = MonoMs.Never;
        VisitNext();
    }

    protected virtual void OnBegun()
    {
    }

    /// <summary>Runs one step on a store. It must end with <see cref="Wait"/>, <see cref="Continue"/> or
    /// <see cref="Fail"/>.</summary>
    protected abstract void VisitStore(GroupReplica replica, IStoreFiles files);

    /// <summary>Like <see cref="VisitStore"/>, for the log.</summary>
    protected abstract void VisitLog();

    /// <summary>Runs in the background. <paramref name="work"/> returns what the node's thread does next.</summary>
    /// <remarks>If the group has another store by then, the result is void: the old files may have been deleted.
    /// </remarks>
    protected void RunOnStore(GroupId group, IStoreFiles files, Func<Action> work)
    {
        Action next;
        try
        {
            next = Try(group, work);
        }
        catch (RowsDamagedException damage)
        {
            next = () => Lose(group, damage.Message);
        }

        ports.Background.Post(() => (loop.FilesOf(group) == files ? next : Wait)());
    }

    /// <summary>Runs in the background. Returns the result of the work, or the handling of its file error.</summary>
    protected Action Try(GroupId group, Func<Action> work)
    {
        try
        {
            return work();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return () =>
            {
                loop.NoteDiskError(group, failure);
                Fail(failure.Message);
            };
        }
    }

    /// <summary>Repeats the step later.</summary>
    protected void Wait() => NextAt = loop.Now + WaitMs;

    /// <summary>Ends a step. Without a next place, the pass leaves the store or the log.</summary>
    protected void Continue(ScrubPlace? next, MonoMs at)
    {
        _failureCount = 0;
        NextAt = MonoMs.Min(at, loop.Now + PauseMsMax);
        if (next is { } place)
        {
            Progress = Progress with { Place = place };
        }
        else if (Progress.Group != PassProgress.Log)
        {
            Progress = Progress with { Group = Progress.Group + 1, Place = default };
        }
        else if (Progress.HasGap)
        {
            Progress = Progress with { IsRunning = false };
        }
        else
        {
            Progress = Progress with { IsRunning = false, LastBegunAt = Progress.BegunAt, LastEndedAt = loop.Now };
            CompletedCount++;
        }

        OnProgress(this);
    }

    /// <summary>Repeats the step later, or skips its store or the log after too many failures.</summary>
    protected void Fail(string reason)
    {
        if (++_failureCount < TriesMax)
        {
            Wait();
        }
        else
        {
            Skip(reason);
        }
    }

    protected void Skip(string reason)
    {
        var part = Progress.Group == PassProgress.Log ? "the log" : $"the store of group {new GroupId(Progress.Group)}";
        ports.Observer.OnSkipped(name, part, reason);
        Progress = Progress with { HasGap = true };
        Continue(next: null, loop.Now + WaitMs);
    }

    private void VisitNext()
    {
        var replica = loop.Core.Replicas
            .Where(replica => replica.Group.Value >= Progress.Group && loop.FilesOf(replica.Group) is not null)
            .MinBy(static replica => replica.Group.Value);
        var group = replica?.Group.Value ?? PassProgress.Log;
        if (group != Progress.Group)
        {
            Progress = Progress with { Group = group, Place = default };
        }

        if (replica is null)
        {
            VisitLog();
        }
        else
        {
            VisitStore(replica, loop.FilesOf(replica.Group)!);
        }
    }

    private void Lose(GroupId group, string reason)
    {
        loop.LoseRows(group, reason);
        Continue(next: null, loop.Now + WaitMs);
    }
}
