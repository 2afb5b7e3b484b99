using System.Globalization;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>The entries of one group whose effects may be gone. <paramref name="Last"/> is the highest index that they
/// may have.</summary>
internal readonly record struct Gap(long First, long Last)
{
    public const long OpenEnd = long.MaxValue;

    public override string ToString() => Last == OpenEnd ? $"entries from {First}" : $"entries {First} to {Last}";
}

/// <summary>
/// Decides which jobs a fault could affect, from the information that it has destroyed. It knows nothing about the
/// repair.
/// <list type="bullet">
/// <item>A group's state is its last checkpoint and the log's later entries, or else a log that reaches back to its
/// first entry. No other bytes are needed. Indexes and filters follow from the rows.</item>
/// <item>A lost entry or row may have changed any older job of its vnode, and no job of another vnode.</item>
/// </list>
/// </summary>
internal sealed class Reach
{
    private Reach()
    {
    }

    public IReadOnlyDictionary<GroupId, Gap> Gaps { get; private init; } = null!;

    /// <summary>Whether the damage is so plainly harmless that the node must not need an operator.</summary>
    public bool IsRoutine { get; private init; }

    /// <summary>How many new ids a Bloom filter may mistake for lost ones. It errs for one id in 200.</summary>
    public int FalsePositivesMax => HasLostRows ? 2 : 0;

    private bool HasLostRows { get; init; }

    /// <summary>Whether the Bloom filters are gone together with the rows.</summary>
    private bool HasLostFilters { get; init; }

    /// <param name="fault">The damage.</param>
    /// <param name="machine">The machine before the damage.</param>
    /// <param name="log">The log before the damage.</param>
    /// <param name="checkpoints">The index of each group's checkpoint before the damage.</param>
    /// <param name="isRunning">Whether the node goes on writing.</param>
    public static Reach Of(
        Fault fault, TrialMachine machine, LogMap log, IReadOnlyDictionary<GroupId, long> checkpoints, bool isRunning)
    {
        if (fault.File == FileKind.LogSlot)
        {
            var gaps = new LogGaps(fault, log, isRunning).Find(checkpoints);
            return new Reach { Gaps = gaps, IsRoutine = gaps.Count == 0 && fault.IsSilent };
        }

        var isDirectory = fault.Kind == FaultKind.MissingDirectory;
        var hasRows = isDirectory || fault.File is FileKind.Data or FileKind.Head or FileKind.Manifest;
        var groups = hasRows && !machine.KeepsWholeLog ? GroupsOf(fault.Path, machine.Disk) : [];
        var isOptional = fault.File is FileKind.Filter or FileKind.Scrub or FileKind.History or FileKind.Cluster;
        return new Reach
        {
            Gaps = groups.ToDictionary(static group => group, group => new Gap(0, checkpoints[group])),
            IsRoutine = isOptional && !isDirectory && fault.Kind != FaultKind.Unreadable,
            HasLostRows = groups.Count > 0,
            HasLostFilters = isDirectory,
        };
    }

    /// <summary>A later write or cancel settles a job. The result of a write in a lane, of a debounce, and of a step of
    /// a schedule also depends on earlier state.</summary>
    public bool MayBeInDoubt(TrialJob job) => Gaps.TryGetValue(job.Group, out var gap)
        && (job.DecidedAt <= gap.Last || DependsOnOthers(job) || MayHaveBeenRefused(job, gap));

    public bool MayBeLost(TrialJob job) => Gaps.TryGetValue(job.Group, out var gap)
        && ((gap.First <= job.WrittenAt && job.WrittenAt <= gap.Last) || job.Kind == JobKind.Occurrence);

    public override string ToString() =>
        Gaps.Count == 0 ? "nothing" : string.Join(", ", Gaps.Select(static gap => $"group {gap.Key}: {gap.Value}"));

    /// <summary>The log has requests, but not their responses. So a later write depends on lost state if that state may
    /// have had its id. For a create, only a Bloom filter can rule that out, and the log has none.</summary>
    private bool MayHaveBeenRefused(TrialJob job, Gap gap) => job.DecidedAt == job.WrittenAt
        && (job.FirstWrittenAt <= gap.Last || (HasLostRows ? HasLostFilters : job.IsCreated));

    private static bool DependsOnOthers(TrialJob job) =>
        job.Kind is JobKind.InLane or JobKind.Debounced or JobKind.Occurrence;

    private static IReadOnlyList<GroupId> GroupsOf(string path, TrialDisk disk)
    {
        if (TrialDisk.IsWithin(disk.StoreDirectory, path))
        {
            return TrialMachine.Groups;
        }

        var name = Path.GetRelativePath(disk.StoreDirectory, path);
        return [new GroupId(int.Parse(name.Split('-')[0], CultureInfo.InvariantCulture))];
    }
}
