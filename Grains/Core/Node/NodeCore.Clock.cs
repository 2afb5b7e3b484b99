using System.Runtime.InteropServices;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <content>The due clock. A node with a bad clock or a hanging log disk gives up leadership.</content>
public sealed partial class NodeCore
{
    private const int FitnessCheckMs = 200;
    private readonly List<NodeId> _voterNodes = [];
    private MonoMs _nextFitnessCheck;

    /// <summary>The clock that decides when jobs are due.</summary>
    public DueClock Clock { get; }

    /// <summary>Passes a reading of the wall clock to the due clock. The host calls this before each turn.</summary>
    public void Sample(MonoMs now, UnixMs wall) => Clock.Sample(now, wall);

    /// <summary>Returns the time by which a group's leader triggers jobs.</summary>
    /// <returns>False while too few of the voters' clocks are known.</returns>
    public bool TryDueNow(GroupId group, MonoMs now, out UnixMs time) => TryTime(group, now, out time);

    /// <summary>Returns the timestamp for a group's commands, derived from its voters' clocks.</summary>
    private bool TryTime(GroupId group, MonoMs now, out UnixMs time)
    {
        time = default;
        return Engine.Find(group) is { } core && Clock.TryNow(VotersOf(core.Configuration), now, out time);
    }

    private ReadOnlySpan<NodeId> VotersOf(Configuration configuration)
    {
        _voterNodes.Clear();
        foreach (var member in configuration.Members)
        {
            if (member.Kind == MemberKind.Voter)
            {
                _voterNodes.Add(member.Node);
            }
        }

        return CollectionsMarshal.AsSpan(_voterNodes);
    }

    private void TakeReadings(NodeOutput output, MonoMs now)
    {
        foreach (var reading in output.Engine.ClockReadings)
        {
            // Our time is rounded down, so the reading may have arrived almost 1 ms after "now". Without this
            // correction, the peer's clock would seem ahead by that much, and a job could be sent early.
            Clock.OnPeerReading(reading.Node, new UnixMs(reading.DueNow.Value - 1), reading.WallNow, now);
        }

        if (now >= _nextFitnessCheck)
        {
            _nextFitnessCheck = now + FitnessCheckMs;
            if (Engine.Find(GroupId.System) is { Configuration.Members: [var only] } && only.Node == Self)
            {
                Clock.ForgetPeers();
            }

            LeadOnlyWhenFit(now);
            LeadOnlyWithRoom(now);
        }
    }

    /// <summary>Whether this node's clock and log disk are healthy enough to lead. Heartbeats need no disk, so without
    /// this check a leader with a hanging disk would keep leading but complete no write.</summary>
    public bool MayLead(MonoMs now) =>
        Clock.MayLead(now) && Engine.UnsyncedMs(now) <= 3 * _options.Engine.Raft.ElectionMaxMs;

    /// <summary>An unhealthy node does not campaign, and steps down wherever it is not the only voter.</summary>
    private void LeadOnlyWhenFit(MonoMs now)
    {
        var mayLead = MayLead(now);
        foreach (var replica in _order)
        {
            var core = Engine.Find(replica.Group)!;
            if (core.IsCampaignAllowed != mayLead)
            {
                Engine.SetCampaignAllowed(replica.Group, mayLead);
            }

            var isAlone = core.Configuration.VoterCount <= 1;
            if (!mayLead && core.Role == RaftRole.Leader && !isAlone)
            {
                Engine.StepDown(replica.Group, now);
            }
        }
    }
}
