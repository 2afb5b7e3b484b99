using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>
/// Identifies the formats of messages and files. A release that adds a format gets the next level. All nodes
/// agree on one level and write nothing that needs a higher one, so that older nodes can read all they receive.
/// </summary>
/// <remarks>
/// Add a named level for each new kind of command, field or message. The written type has a property for the level that
/// it needs, and the writer checks the cluster's level first. When <see cref="Floor"/> reaches a named level, delete it
/// with its checks. See docs/adr/0024-a-feature-level-for-the-cluster.md.
/// </remarks>
public readonly record struct FeatureLevel(ushort Value) : IComparable<FeatureLevel>
{
    /// <summary>No level. The system group and the plan have it until the nodes have agreed on one.</summary>
    public static readonly FeatureLevel None;

    /// <summary>The level of the oldest release that can run beside this one. A node writes and sends at least this
    /// level from its start. It still reads the data of all lower ones.</summary>
    public static readonly FeatureLevel Floor = new(FloorValue);

    /// <summary>The cluster stores more than 1,000 API keys. Below this level further ones are refused.</summary>
    public static readonly FeatureLevel ManyKeys = new(7);

    /// <summary>A route shows that a restore has paused it. Below this level it looks like an operator's pause.
    /// </summary>
    public static readonly FeatureLevel RestorePauses = new(7);

    /// <summary>The databases with dead or unknown jobs can be listed. Below this level that is refused.</summary>
    public static readonly FeatureLevel Undecided = new(7);

    /// <summary>A separate REST process reads only the keys that have changed. Below this level it reads all.</summary>
    public static readonly FeatureLevel KeyChanges = new(7);

    /// <summary>A batch sends the jobs of a lane in blocks. Below this level each job takes a commit.</summary>
    public static readonly FeatureLevel JobBlocks = new(7);

    /// <summary>All lanes of a database can be listed in pages. Below this level that is refused.</summary>
    public static readonly FeatureLevel LanePages = new(7);

    /// <summary>A job shows that its lane waits after a refusal. Below this level that is left out.</summary>
    public static readonly FeatureLevel LaneWaitViews = new(7);

    /// <summary>Nodes report their long bulk operations to each other. Below this level a node knows only its own.
    /// </summary>
    public static readonly FeatureLevel LongOperations = new(7);

    /// <summary>A vnode lists only the schedules whose ids have a prefix. Below this level the caller filters them.
    /// </summary>
    public static readonly FeatureLevel SchedulePrefixes = new(7);

    /// <summary>One query finds the few jobs and the schedules of a tag, and a cancel can spare a finished job.
    /// Below this level each cancel by tags is stored.</summary>
    public static readonly FeatureLevel TaggedQueries = new(7);

    /// <summary>The highest level that this version reads.</summary>
    public static readonly FeatureLevel Newest = new(7);

    /// <summary>The number of <see cref="Floor"/>, for attributes.</summary>
    public const ushort FloorValue = 6;

    /// <summary>Returns the higher of this level and that of a feature, if the feature is used.</summary>
    public FeatureLevel With(FeatureLevel feature, bool isUsed) => isUsed && feature > this ? feature : this;

    public int CompareTo(FeatureLevel other) => Value.CompareTo(other.Value);

    public static bool operator <(FeatureLevel left, FeatureLevel right) => left.Value < right.Value;

    public static bool operator >(FeatureLevel left, FeatureLevel right) => left.Value > right.Value;

    public static bool operator <=(FeatureLevel left, FeatureLevel right) => left.Value <= right.Value;

    public static bool operator >=(FeatureLevel left, FeatureLevel right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
