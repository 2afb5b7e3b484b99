using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>Counts how often each operation has taken effect on a job with each option.</summary>
internal static class Meetings
{
    /// <summary>With at least this many runs of this kind, a pair that never met is a failure.</summary>
    public const int RunsForAllPairs = 500;

    public static readonly Counter Runs = Counter.Reach("runs of all features together");

    private const int NameWidth = 18;
    private const int CellWidth = 6;
    private static readonly JobOption[] Options = Enum.GetValues<JobOption>();
    private static readonly JobOperation[] Operations = Enum.GetValues<JobOperation>();

    private static readonly (JobOption[] Options, JobOperation[] Operations, string Reason)[] Impossible =
    [
        ([JobOption.Schedule, JobOption.Overlap, JobOption.Alert],
            [JobOperation.Create, JobOperation.Put, JobOperation.Debounce, JobOperation.Batch, JobOperation.OwnId],
            "only a schedule can write the ids of its jobs"),
        ([JobOption.Schedule, JobOption.Overlap, JobOption.Alert], [JobOperation.LaneLimits],
            "the shops' schedules have no lane"),
        ([JobOption.Debounce], [JobOperation.Create, JobOperation.Batch], "a create cannot debounce"),
        ([JobOption.Webhook], [JobOperation.Postpone, JobOperation.Release], "only a worker has these outcomes"),
        ([JobOption.Healthy], [JobOperation.GiveUp], "a give-up needs a failed attempt"),
    ];

    private static readonly (JobOption Option, JobOperation Operation)[] Pairs =
    [
        .. Options.SelectMany(static _ => Operations, static (option, operation) => (option, operation)),
    ];

    /// <summary>In the order of <see cref="Pairs"/>.</summary>
    private static readonly Counter[] Counters =
        Array.ConvertAll(Pairs, static pair => Counter.Pair($"{pair.Option} and {pair.Operation}"));

    public static void Count(World world, JobOperation operation, Work work)
    {
        foreach (var option in Options.Where(work.Has))
        {
            world.Count(CounterOf(option, operation));
        }
    }

    /// <summary>Returns the pairs that can meet, but have not.</summary>
    public static List<string> Missing(CounterValues counts) =>
    [
        .. Pairs.Where(static pair => CanMeet(pair.Option, pair.Operation))
            .Select(static pair => CounterOf(pair.Option, pair.Operation))
            .Where(counter => counts[counter] == 0)
            .Select(static counter => counter.Name),
    ];

    public static bool IsGood(CounterValues counts) => counts[Runs] < RunsForAllPairs || Missing(counts).Count == 0;

    /// <summary>Returns the table of all pairs; nothing if no run was of this kind.</summary>
    public static IEnumerable<string> Lines(CounterValues counts)
    {
        if (counts[Runs] == 0)
        {
            return [];
        }

        var numbers = Options.Select(static option => $"{1 + (int)option}");
        return
        [
            "options: " + string.Join(", ", Options.Select(static option => $"{1 + (int)option} {option}")),
            Row("operation / option", numbers),
            .. Operations.Select(operation => Row($"{operation}", Options.Select(option => Cell(option, operation)))),
            .. Impossible.Select(static pairs =>
                $"cannot meet: {string.Join(", ", pairs.Options)} and {string.Join(", ", pairs.Operations)}: "
                + pairs.Reason),
            .. Missing(counts).Select(static pair => $"never met: {pair}"),
        ];

        string Cell(JobOption option, JobOperation operation) =>
            CanMeet(option, operation) ? $"{counts[CounterOf(option, operation)]}" : "-";
    }

    private static string Row(string name, IEnumerable<string> cells) =>
        name.PadRight(NameWidth) + string.Concat(cells.Select(static cell => $" {cell,CellWidth}"));

    private static bool CanMeet(JobOption option, JobOperation operation) =>
        !Impossible.Any(pairs => pairs.Options.Contains(option) && pairs.Operations.Contains(operation));

    private static Counter CounterOf(JobOption option, JobOperation operation) =>
        Counters[((int)option * Operations.Length) + (int)operation];
}
