using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <summary>Passes the checkpoints of a node's stores to the recovery of its log.</summary>
public static class StoredCheckpoints
{
    /// <summary><paramref name="read"/> returns null for a store that is missing, damaged or empty.</summary>
    public static LogCheckpoints Of(Func<GroupId, ReplicaId, AppliedPoint?> read) =>
        new((group, replica) => read(group, replica) is { } point ? CheckpointOf(point, replica) : null, IsOnlyVoter);

    private static LogCheckpoint CheckpointOf(in AppliedPoint point, ReplicaId replica) =>
        new(point.Index, point.Term, point.Configuration.Encode(), IsOfLog: point.AppliedBy == replica);

    private static bool IsOnlyVoter(ReplicaId replica, ReadOnlyMemory<byte> encoded) =>
        Configuration.TryDecode(encoded.Span, out var configuration) && configuration.IsOnlyVoter(replica);
}
