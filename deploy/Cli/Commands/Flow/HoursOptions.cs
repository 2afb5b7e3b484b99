using System.Text.RegularExpressions;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Commands;

/// <summary>The options that give a route opening hours.</summary>
internal sealed partial class HoursOptions
{
    public Field Open { get; } = Field.List(
        "--open",
        "hours.open",
        "'days from-to'",
        "Jobs are sent only in these hours, such as 'mon-fri 09:00-17:00'. No days means all. May be repeated",
        static (text, _) => RangeOf(text));

    public Field[] Optional { get; } =
    [
        Field.Text("--zone", "hours.time_zone", "zone", "The time zone of --open, such as Europe/Berlin. Default: UTC"),
        Field.List("--closed", "hours.closed_dates", "date", "A closed day, such as 2030-12-25. May be repeated"),
    ];

    public Field AddClosed { get; } = Field.List(
        "--add-closed", "hours.closed_dates", "date", "One more closed day. The others stay. May be repeated");

    public Field[] Fields => [Open, .. Optional];

    /// <summary>Converts a text such as <c>mon-wed,sat 9:00-17:00</c> to JSON. The node checks the times.</summary>
    private static string RangeOf(string text)
    {
        var match = WrittenRange().Match(text.Trim().ToLowerInvariant());
        if (!match.Success)
        {
            throw new FormatException(
                $"'{text}' is not a range of hours. Write it like 'mon-fri 09:00-17:00' or 'sat,sun 22:00-06:00'.");
        }

        var written = match.Groups["days"].Success ? match.Groups["days"].Value : "mon-sun";
        var days = written.Split(',', StringSplitOptions.TrimEntries).SelectMany(DaysOf).Distinct();
        return Field.ObjectOf(new Dictionary<string, string>
        {
            ["days"] = $"[{string.Join(',', days.Select(Values.Quoted))}]",
            ["from"] = Values.Quoted(match.Groups["from"].Value.PadLeft(5, '0')),
            ["to"] = Values.Quoted(match.Groups["to"].Value.PadLeft(5, '0')),
        });
    }

    /// <summary>A span may pass the end of the week, as <c>fri-mon</c> does.</summary>
    private static IEnumerable<string> DaysOf(string span)
    {
        var week = HoursRules.DayNames;
        var ends = span.Split('-', 2, StringSplitOptions.TrimEntries);
        var first = IndexOf(ends[0]);
        var count = ((IndexOf(ends[^1]) - first + week.Length) % week.Length) + 1;
        return Enumerable.Range(first, count).Select(index => week[index % week.Length]);
    }

    private static int IndexOf(string day) => HoursRules.DayNames.IndexOf(day) is >= 0 and var index
        ? index
        : throw new FormatException($"'{day}' is not a day. The days are: {string.Join(", ", HoursRules.DayNames)}.");

    [GeneratedRegex(@"^((?<days>[a-z][a-z, -]*) )?(?<from>[0-9]{1,2}:[0-9]{2}) ?- ?(?<to>[0-9]{1,2}:[0-9]{2})\z")]
    private static partial Regex WrittenRange();
}
