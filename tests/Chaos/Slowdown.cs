using System.Globalization;
using System.Text.RegularExpressions;

namespace TimeMachine.Chaos;

/// <summary>A figure that depends on the speed of the machine, during a fault and without it. A chaos run only prints
/// it. The benchmark <c>faults</c> reads the line, and judges the ratio.</summary>
/// <param name="Figure">Its name and unit. A higher value is worse.</param>
/// <param name="Disturbed">Its value during the fault.</param>
/// <param name="Calm">The value to compare it with, from the same run.</param>
internal sealed partial record Slowdown(string Figure, long Disturbed, long Calm)
{
    public const string TriggerGap = "longest gap between triggers (ms)";
    public const string CreateGap = "longest gap between creates (ms)";
    public const string P99 = "p99 lateness (ms)";
    public const string UsualP99 = "median and lowest p99 lateness of the samples (ms)";
    public const string Latest = "worst lateness (ms)";
    public const string Start = "time of a start (ms)";
    public const string Recovery = "time to recover (ms)";
    public const string Green = "time until the health is green (ms)";
    public const string Pace = "time between requests at the peak (us)";
    public const string Refusals = "refused creates";
    public const string Omitted = "omitted creates";
    public const string Repeated = "repeated requests";

    /// <summary>Returns the figure in a line of a report; null if the line has none.</summary>
    public static Slowdown? Find(string line) => Line().Match(line) is { Success: true, Groups: var groups }
        ? new(groups["figure"].Value, NumberOf(groups["disturbed"]), NumberOf(groups["calm"]))
        : null;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"speed, {Figure}: {Disturbed} against {Calm}");

    private static long NumberOf(Group group) => long.Parse(group.Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"speed, (?<figure>.+): (?<disturbed>-?\d+) against (?<calm>-?\d+)$")]
    private static partial Regex Line();
}
