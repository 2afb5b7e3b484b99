using TimeMachine.Core.Triggering;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>What a recipient that asks for time may expect of each node: silence for so long, then a few requests at a
/// time. If it asks for a job of a lane, only that lane must be silent.</summary>
public sealed class HoldChecker
{
    /// <summary>A node counts on its own clock, which may be fast, and in whole milliseconds.</summary>
    private const int FastClockPercent = 2;

    /// <summary>A recipient that accepted so many jobs since is a usual one again.</summary>
    private const int AcceptedMax = 9;

    private static readonly long SendWithinUs = 1_000L * new TriggerOptions().SendWithinMs;

    private readonly Dictionary<(NodeId Node, string Route), Hold> _holds = [];
    private readonly Dictionary<(NodeId Node, string Route, string Lane), Hold> _lanes = [];

    /// <summary>A request was written.</summary>
    public void Begin(SendRecord send, ViolationLog violations)
    {
        var info = send.Info;
        if (info.IsInLane && _lanes.TryGetValue(LaneOf(info), out var lane) && lane.Revision == info.RouteRevision
            && send.StartUs < lane.UntilUs)
        {
            violations.Add("lane-hold", $"node {info.Node} sends {info.Key} "
                + $"{(lane.UntilUs - send.StartUs) / 1_000} ms before the time that was asked of its lane is over");
        }

        if (!_holds.TryGetValue((info.Node, info.Route), out var hold) || hold.Revision != info.RouteRevision)
        {
            return;
        }

        if (send.StartUs < hold.UntilUs)
        {
            violations.Add("hold", $"node {info.Node} sends {info.Key} to {info.Route} "
                + $"{(hold.UntilUs - send.StartUs) / 1_000} ms before the time that its recipient asked for is over");
        }

        if (hold.UnwrittenMax > 0 && send.StartUs - hold.RefusedUs <= SendWithinUs)
        {
            hold.UnwrittenMax--;
            return;
        }

        hold.Open.RemoveWhere(open => open.EndUs != long.MaxValue);
        hold.Open.Add(send);
        if (hold.Open.Count > Math.Max(1, hold.AcceptedCount) + 1)
        {
            violations.Add("stampede", $"node {info.Node} has {hold.Open.Count} open requests to {info.Route}, which "
                + $"accepted {hold.AcceptedCount} since it asked for time");
        }
    }

    /// <summary>The status of a request arrived.</summary>
    public void Answered(SendRecord send, long nowUs)
    {
        var info = send.Info;
        var key = (info.Node, info.Route);
        if (send.SawSuccess && _holds.TryGetValue(key, out var hold) && ++hold.AcceptedCount > AcceptedMax)
        {
            _holds.Remove(key);
        }

        if (send.SawStatus is 429 or 503)
        {
            Refused(info.Node, info.Route, nowUs);
        }

        if (send.SawStatus != 429 || send.Plan.RetryAfterSeconds == 0)
        {
            return;
        }

        var asked = new Hold(
            info.RouteRevision, nowUs + (send.Plan.RetryAfterSeconds * 10_000L * (100 - FastClockPercent)));
        if (info.IsInLane)
        {
            _lanes[LaneOf(info)] = Later(_lanes.GetValueOrDefault(LaneOf(info)), asked);
        }
        else if (info.Attempt == 1)
        {
            // A job that was refused before may be the cause itself: its refusal alone does not count.
            _holds[key] = Later(_holds.GetValueOrDefault(key), asked);
        }
    }

    /// <summary>Forgets the open requests: a refusal can begin a new hold, whose probes do not wait for them.</summary>
    /// <remarks>Once the recipient has accepted a job, other attempts may have begun before the refusal.</remarks>
    public void Refused(NodeId node, string route, long nowUs)
    {
        if (_holds.TryGetValue((node, route), out var hold))
        {
            hold.RefusedUs = nowUs;
            hold.UnwrittenMax = hold.AcceptedCount;
            hold.Open.Clear();
        }
    }

    /// <summary>A node's process ended, and its memory with it.</summary>
    public void Forget(NodeId node)
    {
        foreach (var key in _holds.Keys.Where(key => key.Node == node).ToList())
        {
            _holds.Remove(key);
        }

        foreach (var key in _lanes.Keys.Where(key => key.Node == node).ToList())
        {
            _lanes.Remove(key);
        }
    }

    private static Hold Later(Hold? known, Hold asked)
    {
        if (known?.Revision > asked.Revision)
        {
            return known!;
        }

        return known?.Revision == asked.Revision
            ? new Hold(asked.Revision, Math.Max(asked.UntilUs, known.UntilUs))
            : asked;
    }

    /// <summary>The ids of the simulator's lanes begin with their key in braces.</summary>
    private static (NodeId Node, string Route, string Lane) LaneOf(SendInfo info) =>
        (info.Node, info.Route, info.Key.Split('}')[0]);

    private sealed class Hold(CommandNumber revision, long untilUs)
    {
        public CommandNumber Revision { get; } = revision;

        public long UntilUs { get; } = untilUs;

        public int AcceptedCount { get; set; }

        public long RefusedUs { get; set; }

        /// <summary>How many attempts from before the last refusal may still write their requests.</summary>
        public int UnwrittenMax { get; set; }

        public HashSet<SendRecord> Open { get; } = [];
    }
}
