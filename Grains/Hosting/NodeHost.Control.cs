using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Hosting;

/// <content>Changes the node's groups, and waits for conditions that the node checks after each turn.</content>
public sealed partial class NodeHost
{
    private const int HandoverRetryMs = 20;

    /// <summary>Waits until the groups of a new cluster are on the disk.</summary>
    internal Task WaitUntilFormedAsync() => AskLoopAsync(loop => loop.Identity, until: identity => identity.IsFormed);

    /// <summary>Waits until <see cref="Routes"/> has every change that was acknowledged before this call.</summary>
    /// <returns>False if the system group has not confirmed that within the time limit.</returns>
    /// <remarks>Each turn checks all open waits, so concurrent readers should share one call.</remarks>
    internal async Task<bool> ConfirmRoutesAsync(TimeSpan limit)
    {
        var isOver = StartTimeLimit(limit, CancellationToken.None);
        var after = await AskLoopAsync(RequestConfirmation).ConfigureAwait(false);
        return await AskLoopAsync(loop => IsConfirmedAfter(loop, after), until: isConfirmed => isConfirmed || isOver())
            .ConfigureAwait(false);
    }

    /// <summary>Carries out a step for a group that this node leads, and returns whether it was accepted.</summary>
    internal Task<bool> StepAsync(GroupStep step) => AskLoopAsync(loop => Carry(loop, step));

    /// <summary>Ends a replica, and returns whether the node had it.</summary>
    internal Task<bool> DropAsync(NamedReplica replica) => AskLoopAsync(loop =>
    {
        if (loop.Core.Engine.Find(new GroupId(replica.Group)) is not { } raft || raft.Self.Value != replica.Replica)
        {
            return false;
        }

        loop.Drop(raft.Group);
        return true;
    });

    /// <summary>Hands over the node's leaderships. The time limit and the token end the wait without an error.
    /// </summary>
    /// <returns>How many groups this node still leads that another could lead, plus one if attempts are open.</returns>
    internal Task<int> HandOverAsync(TimeSpan limit, CancellationToken token)
    {
        var isOver = StartTimeLimit(limit, token);
        var retryAt = new MonoMs(long.MinValue);
        return AskLoopAsync(HandOver, until: left => left == 0 || isOver());

        int HandOver(NodeLoop loop)
        {
            if (loop.Now >= retryAt)
            {
                retryAt = loop.Now + HandoverRetryMs;
                BeginHandovers(loop);
            }

            return loop.Core.Engine.Groups.Count(MayHandOver) + (loop.Core.Trigger.HasOpenHere ? 1 : 0);
        }
    }

    /// <summary>Stops claiming jobs, and waits for the outcomes of open claims. The time limit and the token end the
    /// wait without an error.</summary>
    internal Task FinishClaimsAsync(TimeSpan limit, CancellationToken token)
    {
        var isOver = StartTimeLimit(limit, token);
        _machine.Post(static loop => loop.Core.Trigger.IsStopping = true);
        return AskLoopAsync(
            static loop => loop.Core.Trigger is { ClaimCount: 0, HasOpenHere: false },
            until: isFinished => isFinished || isOver());
    }

    private Func<bool> StartTimeLimit(TimeSpan limit, CancellationToken token)
    {
        var begun = _time.GetTimestamp();
        return () => _time.GetElapsedTime(begun) >= limit || token.IsCancellationRequested;
    }

    private static long RequestConfirmation(NodeLoop loop)
    {
        loop.Core.Gate.AskSoon();
        return loop.Core.Gate.LastRequest;
    }

    private static bool IsConfirmedAfter(NodeLoop loop, long request)
    {
        loop.Core.Gate.IsConfirmed(loop.Now);
        return loop.Core.Gate.ConfirmedRequest > request;
    }

    private static bool Carry(NodeLoop loop, GroupStep step)
    {
        var group = new GroupId(step.Group);
        var raft = loop.Core.Engine.Find(group);
        if (raft is not { Role: RaftRole.Leader } || raft.ConfigurationIndex.Value != step.ConfigurationIndex)
        {
            return false;
        }

        var (replica, node) = (new ReplicaId(step.Replica), new NodeId(step.Node));
        var kind = (ReconcileKind)step.Kind;
        if (kind == ReconcileKind.TransferLeadership)
        {
            return loop.Core.BeginHandover(group, replica, loop.Now);
        }

        var change = kind switch
        {
            ReconcileKind.AddLearner => ConfigurationChangeKind.AddLearner,
            ReconcileKind.Promote => ConfigurationChangeKind.Promote,
            ReconcileKind.Remove => ConfigurationChangeKind.Remove,
            _ => throw new InvalidDataException($"A step of an unknown kind: {step.Kind}."),
        };
        var status = loop.Core.Engine.ProposeConfiguration(
            group, new ConfigurationChange(change, replica, node), out _);
        return status == ProposeStatus.Accepted;
    }

    private static bool MayHandOver(RaftCore raft) => raft.Role == RaftRole.Leader && raft.Configuration.VoterCount > 1;

    private static void BeginHandovers(NodeLoop loop)
    {
        foreach (var raft in loop.Core.Engine.Groups.Where(MayHandOver).ToList())
        {
            if (!loop.Core.IsHandingOver(raft.Group) && TakerOf(loop, raft) is { } taker)
            {
                loop.Core.BeginHandover(raft.Group, taker, loop.Now);
            }
        }
    }

    /// <summary>Returns the responsive voter with the highest match index. Ties are broken by the group's number, which
    /// spreads the leaders.</summary>
    private static ReplicaId? TakerOf(NodeLoop loop, RaftCore raft)
    {
        ReplicaId? taker = null;
        var best = new LogIndex(-1);
        foreach (var member in raft.Configuration.Members)
        {
            var isOther = member.Kind == MemberKind.Voter && member.Replica != raft.Self;
            if (!isOther || !raft.IsHeard(member.Replica, loop.Now)
                || !raft.TryGetProgress(member.Replica, out var match, out _))
            {
                continue;
            }

            var isTurn = match == best && (raft.Group.Value & 1) == 1;
            if (match > best || isTurn)
            {
                (taker, best) = (member.Replica, match);
            }
        }

        return taker;
    }
}
