using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The report of a recovery from a lost majority.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.recovery-reply")]
public sealed record RecoveryReply : Reply
{
    /// <summary>The vnodes without a majority, ordered by number, after the system group if it has none.</summary>
    [Id(0)]
    public ImmutableArray<LostGroup> Groups { get; init; } = [];

    /// <summary>The nodes that do not run, also removed ones. Their replicas count as lost.</summary>
    [Id(1)]
    public ImmutableArray<string> AbsentNodes { get; init; } = [];

    /// <summary>The text that confirms this report; null if there is nothing to confirm.</summary>
    [Id(2)]
    public string? Confirmation { get; init; }

    /// <summary>Whether all <see cref="Groups"/> were restarted, and have had a leader since.</summary>
    [Id(3)]
    public bool IsRecovered { get; init; }
}

/// <summary>A vnode or the system group that has lost its majority.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lost-group")]
public sealed record LostGroup
{
    /// <summary>The vnode's number; null for the system group.</summary>
    [Id(0)]
    public int? VNode { get; init; }

    /// <summary>The node on which it restarts.</summary>
    [Id(1)]
    public string Node { get; init; } = "";

    /// <summary>Whether that node has a replica of it. If not, it restarts empty.</summary>
    [Id(2)]
    public bool HasSurvivor { get; init; }

    /// <summary>Changes that were acknowledged after this time may be lost, in ms since 1970; 0 if all may be.
    /// </summary>
    [Id(3)]
    public long KeptUntilMs { get; init; }

    /// <summary>The unfinished jobs of the surviving replica, or its routes in the system group.</summary>
    [Id(4)]
    public long KeptCount { get; init; }

    /// <summary>The log entries that the surviving replica has not applied. They are kept too, but
    /// <see cref="KeptUntilMs"/> and <see cref="KeptCount"/> do not include them.
    /// </summary>
    [Id(5)]
    public long UnappliedCount { get; init; }
}
