using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Cluster;

/// <content>Samples the node's readiness and metrics periodically, on the node's own thread.</content>
internal sealed partial class NodeService
{
    private static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LookAgeMax = TimeSpan.FromSeconds(2);
    private volatile string _notReady = "the node is starting";
    private long _lookedAt;

    /// <inheritdoc/>
    public bool IsReady(out string reason)
    {
        reason = _isStopping ? "the node is stopping" : _notReady;
        if (reason.Length == 0 && _time.GetElapsedTime(Volatile.Read(ref _lookedAt)) is var age && age > LookAgeMax)
        {
            reason = $"the node's thread has not responded for {(int)age.TotalSeconds} s";
        }

        return reason.Length == 0;
    }

    private async Task WatchAsync()
    {
        using var timer = new PeriodicTimer(LookPause, _time);
        do
        {
            timer.Period = PauseOf(LookPause);
            var askedAt = _time.GetTimestamp();
            var (reason, figures, keys, routes) = await _host!
                .AskAsync(machine => (
                    NotReadyReason(machine), FiguresOf(machine), KeyCopy.Of(machine, askedAt), machine.Core.Routes))
                .WaitAsync(_stopping.Token);
            Volatile.Write(ref _lookedAt, _time.GetTimestamp());
            _keys = keys;
            _level = (ushort)figures.Level;
            EndIfTooOld(figures.LevelMissing);
            var isRemoved = reason.Length > 0 && _plan?.Find(Name) is { IsIn: false };
            _notReady = isRemoved ? "the node was removed from the cluster: POST /cluster/join adds it again" : reason;
            _metrics.Show(figures with { IsReady = reason.Length == 0 }, routes);
            _troubles.Look(figures);
        }
        while (await timer.WaitForNextTickAsync(_stopping.Token));
    }

    private NodeFigures FiguresOf(NodeMachine machine)
    {
        var core = machine.Core;
        var trigger = core.Trigger;
        var late = trigger.FindLate();
        var undelivered = core.Tally.TakeUndelivered();
        return new NodeFigures
        {
            Level = core.Engine.Level.Value,
            LevelMax = core.Engine.LevelMax.Value,
            LevelMissing = core.Engine.LevelMissing.Value,
            OldestDueUnsentMs = late.OldestOfNodeMs,
            Late = late,
            ClockSkewMs = core.Clock.SkewMs(machine.Now),
            DueAheadOfWallMs = core.Clock.AheadOfWallMs,
            ArmedJobs = trigger.PendingCount,
            OpenClaims = trigger.ClaimCount,
            HeldRoutes = late.HeldRoutes,
            Held = late.Held,
            Leaders = core.Engine.Groups.Count(static raft => raft.Role == RaftRole.Leader && !raft.Group.IsSystem),
            Replicas = core.Replicas.Count(static replica => !replica.Group.IsSystem),
            DamagedVNodes = machine.Stopped.Count,
            UnappliedEntries = core.Engine.Groups.Sum(static raft => raft.Log.LastIndex - raft.AppliedIndex),
            LogSegments = core.Engine.Log.SegmentCount,
            IsStorageFull = core.Engine.IsStorageFullOn(core.Self),
            RefusedMessages = machine.Refused,
            WheelMissed = trigger.Counters.WheelMissed,
            ClaimsProposed = trigger.Counters.ClaimsProposed,
            ClaimsRefused = trigger.Counters.ClaimsRefused,
            ClaimsInherited = trigger.Counters.ClaimsInherited,
            SendsReleased = trigger.Counters.SendsReleased,
            JobsExpired = trigger.Counters.JobsExpired,
            JobsCreated = core.Tally.CreatedCount,
            Pending = PendingOf(core),
            Undelivered = undelivered,
            AcceptedSentAt = _troubles.Routes.Concat(undelivered.Keys).Concat(late.Held.Select(held => held.Route))
                .Distinct().Where(route => core.Routes.TryGet(route, out _))
                .ToDictionary(static route => route, trigger.AcceptedSentAt),
        };
    }

    /// <summary>Returns the unfinished jobs of the databases that have their own metrics, and those of all others
    /// together.</summary>
    private List<KeyValuePair<string, long>> PendingOf(NodeCore core)
    {
        var pending = _metrics.Routes.Databases.Select(
            database => KeyValuePair.Create(database.Key, core.UnfinishedOf(database.Value))).ToList();
        var rest = core.UnfinishedCount - pending.Sum(static database => database.Value);
        return rest == 0 ? pending : [.. pending, new(RouteTallies.Other, rest)];
    }
}
