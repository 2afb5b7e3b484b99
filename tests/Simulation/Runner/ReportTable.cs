using System.Globalization;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Together;

namespace TimeMachine.Simulation.Runner;

/// <summary>The report of many runs, and whether it is good enough.</summary>
/// <param name="totals">The figures of the runs.</param>
/// <param name="wallSeconds">How long they took.</param>
/// <param name="isOrdinary">Whether the seeds ran without options. Other runs leave out many states.</param>
public sealed class ReportTable(RunTotals totals, double wallSeconds, bool isOrdinary = true)
{
    /// <summary>From so many seeds on, a fault, command, call or rule that never came is a failure.</summary>
    public const int SeedsForReach = 1_000;

    /// <summary>The faults, interesting states, commands, calls and rules that never came.</summary>
    public IReadOnlyList<Counter> NeverReached { get; } =
    [
        .. Rows.Where(counter => counter.Kind != CounterKind.Total && totals.Counters[counter] == 0),
    ];

    /// <summary>Whether all rules held, and a large run has left out no part of the simulator.</summary>
    public bool IsGood => totals.Violations.Count == 0 && !NeverReached.Any(IsExpected)
        && Meetings.IsGood(totals.Counters);

    private static IEnumerable<Counter> Rows =>
        CounterCatalog.All.Where(static counter => counter.Kind != CounterKind.Pair);

    private double VirtualHours => (totals.VirtualUs - totals.Counters[RunFigures.SkippedUs]) / 3.6e9;

    /// <summary>A violation, and how to repeat it, in one line.</summary>
    public static string Line(Violation violation)
    {
        ArgumentNullException.ThrowIfNull(violation);
        return $"VIOLATION {violation.Checker}: {violation.Text} "
            + $"(at {violation.AtUs} us, event {violation.EventNumber}) replay: {violation.Replay}";
    }

    /// <summary>The whole report; the last line is the summary.</summary>
    public IEnumerable<string> Lines()
    {
        yield return Row("seeds", totals.SeedCount);
        yield return Row("events", totals.EventCount);
        yield return Row("events per seed, least", totals.SeedCount == 0 ? 0 : totals.EventCountLeast);
        yield return Row("events per seed, mean", totals.SeedCount == 0 ? 0 : totals.EventCount / totals.SeedCount);
        yield return Row("events per seed, most", totals.EventCountMost);
        yield return Row("events/s per core", (long)totals.EventsPerCoreSecond);
        yield return Text($"{"virtual hours",-48} {VirtualHours,14:F1}");
        yield return Text($"{"seconds",-48} {wallSeconds,14:F1}");
        foreach (var counter in Rows)
        {
            var row = Row($"{Title(counter.Kind)}{counter.Name}", totals.Counters[counter]);
            yield return row + NoteOn(counter);
        }

        foreach (var line in Meetings.Lines(totals.Counters))
        {
            yield return line;
        }

        yield return Row("violations", totals.Violations.Count);
        yield return Summary();
    }

    private string NoteOn(Counter counter) =>
        NeverReached.Contains(counter) ? "  <-- never" : Text($"  in {totals.RunsWith[counter]} runs");

    /// <summary>The seeds may miss an interesting state by chance, so only the report shows that.</summary>
    private bool IsExpected(Counter counter) =>
        isOrdinary && totals.SeedCount >= SeedsForReach && counter.Kind != CounterKind.Reach;

    private static string Title(CounterKind kind) => kind switch
    {
        CounterKind.Fault => "fault: ",
        CounterKind.Reach => "reached: ",
        CounterKind.Executed => "executed: ",
        _ => "",
    };

    private static string Row(string name, long value) => Text($"{name,-48} {value,14}");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private string Summary()
    {
        var figures = totals.Counters;
        var verdict = IsGood ? "OK" : "FAILED";
        string[] parts =
        [
            Text($"{verdict}: {totals.SeedCount} seeds"),
            Text($"{totals.EventCount} events"),
            Text($"{VirtualHours:F1} virtual hours"),
            Text($"{figures[RunFigures.Jobs]} jobs"),
            Text($"{figures[RunFigures.Elections]} elections"),
            Text($"{figures[RunFigures.Snapshots]} snapshots"),
            Text($"{figures[RunFigures.MembershipChanges]} membership changes"),
            Text($"{figures[RunFigures.Transfers]} transfers"),
            Text($"{figures[RunFigures.Duplicates]} duplicates (bound {figures[RunFigures.DuplicatesBound]})"),
            Text($"{NeverReached.Count} never reached"),
            Text($"{(long)totals.EventsPerCoreSecond} events/s per core"),
            Text($"{totals.Violations.Count} violations"),
        ];
        return string.Join(", ", parts);
    }
}
