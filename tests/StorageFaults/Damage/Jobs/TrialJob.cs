using System.Collections.Immutable;
using System.Text;
using TimeMachine.Core.Jobs;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>What a job's owner knows about its current version.</summary>
internal enum Fate
{
    /// <summary>It must arrive.</summary>
    Pending,

    /// <summary>The recipient has responded, but the node has not yet shown the result. It may arrive again.</summary>
    Arrived,

    /// <summary>It was cancelled, the node has shown it as finished, or its only permitted attempt was made. It must
    /// never be sent.</summary>
    Over,

    /// <summary>A request for it had no definite response, so any of its versions may or may not arrive.</summary>
    Uncertain,
}

internal enum JobKind
{
    Plain,
    InLane,
    Debounced,
    AtMostOnce,
    Occurrence,
}

/// <summary>A job as its owner and its recipient know it. Nothing here is read from the node's files.</summary>
internal sealed record TrialJob(string Id, JobKind Kind)
{
    public const string Database = "shop";
    public const string Collection = "jobs";

    public GroupId Group { get; } = GroupOf(KeyOf(Id));

    public JobKey Key => KeyOf(Id);

    public Fate Fate { get; init; }

    /// <summary>The number of the write that made the current version. Its meta follows from it.</summary>
    public int Serial { get; init; }

    /// <summary>The numbers of all writes that were requested, also of refused ones.</summary>
    public ImmutableList<int> Serials { get; init; } = [];

    /// <summary>An earlier version that may still be sent, because a debounce came during its attempt.</summary>
    public int? Predecessor { get; init; }

    /// <summary>Whether the last write was refused, because an attempt had begun.</summary>
    public bool HasLateWrite { get; init; }

    public UnixMs NotBefore { get; init; }

    /// <summary>The tag by which a bulk cancel selects it; 0 for none.</summary>
    public int Batch { get; init; }

    /// <summary>Whether a create has written the current version. It succeeds only if the id is free.</summary>
    public bool IsCreated { get; init; }

    /// <summary>The log index of the first write of this id.</summary>
    public long FirstWrittenAt { get; init; }

    /// <summary>The log index of the write of the current version.</summary>
    public long WrittenAt { get; init; }

    /// <summary>The log index of the last write or cancel. Each of these makes the job's past irrelevant.</summary>
    public long DecidedAt { get; init; }

    /// <summary>The last events, for the report of a failure.</summary>
    public ImmutableList<string> Story { get; init; } = [];

    public static JobKey KeyOf(string id) => JobKey.Of(Database, Collection, id);

    public static GroupId GroupOf(JobKey key) => GroupId.Of(JobPlacement.VNodeOf(
        Encoding.UTF8.GetBytes(key.Database),
        Encoding.UTF8.GetBytes(key.Collection),
        Encoding.UTF8.GetBytes(key.Id),
        TrialMachine.VNodeCount));

    /// <summary>Returns 60 to 300 bytes that no other write has, and that do not compress.</summary>
    public static byte[] MetaOf(int serial)
    {
        var dice = new Dice((ulong)serial);
        return dice.Bytes(60 + dice.Below(240));
    }

    public static bool IsMetaOf(int serial, ReadOnlyMemory<byte> meta) => meta.Span.SequenceEqual(MetaOf(serial));

    public TrialJob After(string happening) => this with { Story = Story.Add(happening) };

    public override string ToString() => $"{Id} in group {Group} ({Fate}: {string.Join(", ", Story.TakeLast(8))})";
}
