namespace TimeMachine.Simulation.Mutants;

/// <summary>The deliberate bugs. Adding one is one line.</summary>
public static class MutantTable
{
    /// <summary>All of them, by subject.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        .. RaftMutants.All,
        .. QuietMutants.All,
        .. LogMutants.All,
        .. DiskMutants.All,
        .. DeletionMutants.All,
        .. RepairMutants.All,
        .. ScrubMutants.All,
        .. LeftoverMutants.All,
        .. JobMutants.All,
        .. TriggerMutants.All,
        .. ClockMutants.All,
        .. NodeMutants.All,
        .. LoopMutants.All,
        .. FetchMutants.All,
        .. KeeperMutants.All,
        .. RoutineMutants.All,
        .. DisasterMutants.All,
        .. RecipientMutants.All,
        .. LevelMutants.All,
        .. ScheduleMutants.All,
        .. NotificationMutants.All,
        .. AlertMutants.All,
        .. SearchMutants.All,
        .. WorkerMutants.All,
        .. FlowMutants.All,
        .. HoursMutants.All,
        .. LatenessMutants.All,
        .. SlowDiskMutants.All,
        .. FrontMutants.All,
        .. TogetherMutants.All,
    ];

    /// <summary>Returns one of several parts, numbered from 1. Each part has a share of each subject.</summary>
    public static IReadOnlyList<Mutant> Part(IEnumerable<Mutant> mutants, int number, int count) =>
        [.. mutants.Where((_, index) => index % count == number - 1)];

    /// <summary>Draws different bugs at random. The same seed draws the same ones.</summary>
    public static IReadOnlyList<Mutant> Sample(int count, ulong seed)
    {
        var draws = new SplitMix64(seed);
        return [.. All.OrderBy(_ => draws.Next()).Take(count)];
    }
}
