using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Node.Salvage;
using TimeMachine.Core.Raft;

namespace TimeMachine.Storage.Repair;

/// <summary>A replica on a disk that may be damaged.</summary>
internal sealed record FoundReplica(GroupId Group, ReplicaId Replica)
{
    /// <summary>Its part of the log; null if the log has no trace of it.</summary>
    public RecoveredGroup? Log { get; init; }

    /// <summary>Whether the node's log has lost its end, and with it any number of this replica's entries.</summary>
    public bool IsEndLost { get; init; }

    /// <summary>The checkpoint of its store; null if there is none, or the store does not open.</summary>
    public AppliedPoint? Point { get; init; }

    /// <summary>Whether all pages of its store are intact, and the log continues them.</summary>
    public bool IsStoreIntact { get; init; }

    /// <summary>Its newest readable configuration; null if none is left.</summary>
    public Configuration? Configuration { get; init; }

    public bool IsLogIntact => Log is { Status: GroupCondition.Ok } && !IsEndLost;

    public bool IsIntact => IsLogIntact && IsStoreIntact;

    public bool HasOtherVoters => Configuration?.IsOnlyVoter(Replica) == false;

    public string StoreName => $"{Group.Value}-{Replica.Value:x16}";

    public SalvagedLog ReadableLog =>
        new(Log?.Readable ?? [], Log?.BaseIndex ?? default, IsEndLost ? null : Log?.LastIndex)
        {
            Commit = HasOtherVoters ? Log?.Commit : null,
        };

    /// <summary>Returns the configuration after an entry; null if none is left.</summary>
    public Configuration? ConfigurationAt(LogIndex index)
    {
        var changes = (Log?.Readable ?? []).Where(static entry => (EntryKind)entry.Kind == EntryKind.Configuration);
        var change = changes.LastOrDefault(entry => entry.Index <= index);
        if (Point is { } point && point.Index >= change.Index && point.Index >= (Log?.BaseIndex ?? default))
        {
            return point.Configuration;
        }

        var encoded = change.Index == default ? Log?.BaseConfiguration ?? default : change.Payload;
        return Configuration.TryDecode(encoded.Span, out var configuration) ? configuration : Point?.Configuration;
    }
}
