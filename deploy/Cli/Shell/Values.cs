using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using NodaTime;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Shell;

/// <summary>Parses the values of options. Each method throws <see cref="FormatException"/> with a message for the user.
/// </summary>
internal static partial class Values
{
    private static readonly (string Name, long Ms)[] Units =
        [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    /// <summary>Parses a duration such as <c>1h30m</c>. A number without a unit is refused.</summary>
    public static TimeSpan DurationOf(string text)
    {
        var match = Duration().Match(text);
        var ms = match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures).Sum(static part =>
            decimal.Parse(part.First.Value, CultureInfo.InvariantCulture)
            * Units.First(unit => unit.Name == part.Second.Value).Ms);
        return match.Success && ms <= 200 * 366 * 86_400_000m
            ? TimeSpan.FromMilliseconds((long)Math.Ceiling(ms))
            : throw new FormatException($"'{text}' is not a duration. Write it like 500ms, 30s, 15m, 1h30m or 7d.");
    }

    /// <summary>Parses a time with a zone, or one relative to this machine's clock, into ms since 1970.</summary>
    public static long TimeMsOf(string text, DateTimeOffset? origin = null)
    {
        var now = origin ?? TimeProvider.System.GetUtcNow();
        var time = text switch
        {
            "now" => now,
            "today" => StartOfDay(now, 0),
            "yesterday" => StartOfDay(now, -1),
            ['+', .. var ahead] => now + DurationOf(ahead),
            ['-', .. var ago] => now - DurationOf(ago),
            _ when Zoned().IsMatch(text) && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var at) =>
                at,
            _ when InNamedZone().Match(text) is { Success: true } match
                && DateTime.TryParse(match.Groups["time"].Value, CultureInfo.InvariantCulture, out var local) =>
                InZone(local, match.Groups["zone"].Value),
            _ => throw new FormatException(
                $"'{text}' is not a date and time with a zone. Write it like 2030-01-31T18:00Z, "
                + "2030-01-31T19:00+01:00 or '2030-01-31 19:00 Europe/Berlin', or relative: now, +2h, -7d."),
        };
        return time.ToUnixTimeMilliseconds() + (time.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);
    }

    /// <summary>Writes a duration as <see cref="DurationOf"/> reads it.</summary>
    public static string TextOfDuration(long ms)
    {
        var time = TimeSpan.FromMilliseconds(ms);
        (decimal Count, char Unit)[] parts =
            [(time.Days, 'd'), (time.Hours, 'h'), (time.Minutes, 'm'), (ms % 60_000 / 1_000m, 's')];
        return string.Concat(parts.Where(static part => part.Count > 0).DefaultIfEmpty(parts[^1])
            .Select(static part => part.Count.ToString(CultureInfo.InvariantCulture) + part.Unit));
    }

    public static long NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"'{text}' is not a whole number.");

    public static int NumberOf(string text, int min, int max) =>
        NumberOf(text) is var number && number >= min && number <= max
            ? (int)number
            : throw new FormatException($"'{text}' is out of range. Allowed: {min:N0} to {max:N0}.");

    /// <summary>Parses tags such as <c>customer=7,region=eu</c>, and returns each name with its value as JSON.
    /// </summary>
    public static Dictionary<string, string> TagsOf(IEnumerable<string> texts)
    {
        var tags = new Dictionary<string, string>();
        foreach (var tag in texts.SelectMany(static text => text.Split(',')))
        {
            if (tag.Split('=', 2) is not [var name, var value] || !tags.TryAdd(name, Quoted(value)))
            {
                throw new FormatException(
                    $"'{tag}' is not valid. Write tags like customer=7, with each name once, and %2C for a comma.");
            }
        }

        return tags;
    }

    /// <summary>Checks that a text is one JSON value, and returns it unchanged.</summary>
    public static string JsonOf(string text)
    {
        try
        {
            JsonDocument.Parse(text).Dispose();
            return text.Trim();
        }
        catch (JsonException error)
        {
            throw new FormatException(
                $$"""It is not JSON. Write it like '{"order":42}' or '"text"'. {{JsonText.Explain(text, error)}}""");
        }
    }

    public static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    /// <summary>Reports the exception of a parser as an error of its option.</summary>
    public static Func<ArgumentResult, T?> Parser<T>(Func<string, T> parse) => result =>
    {
        try
        {
            return parse(result.Tokens[0].Value);
        }
        catch (FormatException error)
        {
            result.AddError($"{(result.Parent as OptionResult)?.Option.Name}: {error.Message}");
            return default;
        }
    };

    /// <summary>Creates an option for a whole number in a range.</summary>
    public static Option<int> Count(string name, string description, int byDefault, int min, int max) => new(name)
    {
        Description = description,
        HelpName = "number",
        DefaultValueFactory = _ => byDefault,
        CustomParser = Parser(text => NumberOf(text, min, max)),
    };

    private static DateTimeOffset StartOfDay(DateTimeOffset now, int days)
    {
        var today = Instant.FromDateTimeOffset(now).InZone(Zones.Local);
        return today.Date.PlusDays(days).AtStartOfDayInZone(today.Zone).ToDateTimeOffset();
    }

    private static DateTimeOffset InZone(DateTime local, string name) =>
        Zones.Named(name).MapLocal(LocalDateTime.FromDateTime(local)) is { Count: 1 } mapping
            ? DateTimeOffset.UnixEpoch + (mapping.Single().ToInstant() - NodaConstants.UnixEpoch).ToTimeSpan()
            : throw new FormatException($"The clocks of {name} change at that time. Give an offset, such as +01:00.");

    [GeneratedRegex(@"^(?<time>[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:.]+) (?<zone>[A-Za-z][A-Za-z0-9_/+-]+)\z")]
    private static partial Regex InNamedZone();

    [GeneratedRegex(@"^(?:(?<number>[0-9]{1,15}(?:\.[0-9]{1,6})?)(?<unit>ms|s|m|h|d)){1,5}\z")]
    private static partial Regex Duration();

    [GeneratedRegex(@"^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:.]+ ?(Z|[+-][0-9]{2}(:?[0-9]{2})?)\z")]
    private static partial Regex Zoned();
}
