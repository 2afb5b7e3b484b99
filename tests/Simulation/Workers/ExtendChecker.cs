using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Workers;

/// <summary>Checks that one node asks the other voters before it extends a lease, which takes time. Without that, a
/// lease breaks only in the rare case that the node is already deposed.</summary>
internal sealed class ExtendChecker(World world)
{
    private readonly Dictionary<ulong, long> _arrivedUs = [];

    public void OnCall(ulong token, GroupCall call)
    {
        if (call is ExtendLease)
        {
            _arrivedUs.Add(token, world.NowUs);
        }
    }

    public void OnAnswer(ulong token, RaftCore? raft, in JobAnswer answer)
    {
        var isImmediate = _arrivedUs.Remove(token, out var arrivedUs) && arrivedUs == world.NowUs;
        if (isImmediate && answer.IsOk && raft?.Configuration.VoterCount > 1)
        {
            world.Violate("lease-unconfirmed", $"the leader of group {raft.Group} extends a lease without a round");
        }
    }
}
