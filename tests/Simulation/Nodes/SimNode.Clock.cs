using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Triggering;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Nodes;

/// <content>The node's clocks, and the rule that no node follows a step of its wall clock alone.</content>
public sealed partial class SimNode
{
    /// <summary>A step ahead by more than this needs others that agree; they may have drifted, or be bad too.</summary>
    private const long StepMsMax = 1_000;

    /// <summary>A due clock that is off by more counts as a bad one.</summary>
    private const long BadMs = 50;

    /// <summary>How long, and by how much, a group's time may differ from the wall clocks of its voters.</summary>
    private const long ApartForMsMax = 10_000;

    private const long ApartMsMax = 1_000;

    /// <summary>Wall clocks that differ by no more than this agree.</summary>
    private const long AgreeMs = 100;

    /// <summary>How long after their link was slow messages may still arrive.</summary>
    private const long LateMsMax = 30_000;

    private static readonly int ReadingAgeMs = new DueClockOptions().ReadingAgeMs;

    private readonly Dictionary<GroupId, MonoMs> _apartSince = [];
    private MonoMs _anyClockHeardAt;
    private bool _hasHeardClocks;
    private long? _clockErrorMs;

    /// <summary>All nodes.</summary>
    public IReadOnlyList<SimNode> All { get; set; } = [];

    /// <summary>
    /// Whether its due clock is off, although the wall clock may be right again: the node adopts a step back only once
    /// a majority agrees.
    /// </summary>
    public bool IsDueClockBad => _core is not null && _clockErrorMs is { } errorMs
        && Math.Abs(errorMs - (_run.World.CommonClock.OffsetUs / 1_000)) > BadMs;

    private long AloneForMs => _clockHeardAt.Count == 0 ? 0 : Now - _anyClockHeardAt;

    private bool IsClockFresh(NodeId node) => node == Id
        || (_clockHeardAt.TryGetValue(node, out var heardAt) && Now - heardAt <= ReadingAgeMs);

    /// <summary>Checks that the time of a led group soon follows the wall clocks of its voters, if most of them respond
    /// and agree. A slow link makes a clock look late, so it is not judged then.</summary>
    private void CheckFollowing(RaftCore raft, UnixMs due)
    {
        Span<long> walls = stackalloc long[raft.Configuration.Members.Length];
        var (count, isSound, agreeing) = (0, true, 0);
        foreach (var member in raft.Configuration.Members)
        {
            if (member.Kind == MemberKind.Voter && IsClockFresh(member.Node))
            {
                isSound &= member.Node == Id || IsLinkQuick(member.Node);
                walls[count++] = All[member.Node.Value - 1].Host.Clock.Wall.Value;
            }
        }

        walls = walls[..count];
        walls.Sort();
        var wall = count > 0 ? walls[(count - 1) / 2] : 0;
        foreach (var other in walls)
        {
            agreeing += Math.Abs(other - wall) <= AgreeMs ? 1 : 0;
        }

        var isMajority = isSound && agreeing > 1 && agreeing * 2 > raft.Configuration.VoterCount;
        if (!isMajority || Math.Abs(due.Value - wall) <= ApartMsMax)
        {
            _apartSince.Remove(raft.Group);
        }
        else if (!_apartSince.TryAdd(raft.Group, Now) && Now - _apartSince[raft.Group] > ApartForMsMax)
        {
            _run.World.Violate("clock-follow", $"node {Id} leads group {raft.Group} {due.Value - wall} ms ahead of "
                + $"most of its voters' wall clocks for {Now - _apartSince[raft.Group]} ms");
        }
    }

    private bool IsLinkQuick(NodeId from) =>
        _run.Network.IsSoundFor(1_000 * LateMsMax, from.Value, Host.Address);

    private void CheckClockStep(NodeCore core)
    {
        var errorMs = core.Clock.Own(Now).Value - SimClock.EpochMs - _run.World.NowMs;
        var isStepAhead = _hasHeardClocks && errorMs - (_clockErrorMs ?? errorMs) > StepMsMax;
        _clockErrorMs = errorMs;
        if (errorMs - (_run.World.CommonClock.OffsetUs / 1_000) <= -BadMs)
        {
            _observer.Jobs.Hours.NoteClockBehind(Id);
        }

        if (AloneForMs > ReadingAgeMs && Math.Abs(core.Clock.AheadOfWallMs) > BadMs)
        {
            _run.World.CommonClock.Hold(_run.World.NowUs - (1_000 * AloneForMs));
        }

        if (isStepAhead && !IsAnotherNear(errorMs))
        {
            _run.World.Violate("clock-step", $"node {Id} followed its wall clock to {errorMs} ms ahead, alone");
        }
    }

    private bool IsAnotherNear(long errorMs) => All.Any(other => other != this && IsNear(other, errorMs));

    private static bool IsNear(SimNode other, long errorMs) =>
        Math.Abs((other.Host.Clock.ErrorUs / 1_000) - errorMs) <= StepMsMax
        || Math.Abs((other._clockErrorMs ?? long.MinValue / 2) - errorMs) <= StepMsMax;
}
