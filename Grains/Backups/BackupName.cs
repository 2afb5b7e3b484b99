using System.Globalization;
using System.Text.RegularExpressions;

namespace TimeMachine.Grains.Backups;

/// <summary>The parsed name of a file in a series of backups.</summary>
/// <param name="Text">The name.</param>
/// <param name="Series">The name of the series.</param>
/// <param name="Number">The position in the series, from 1.</param>
/// <param name="Time">When the backup began, by the clock of its writer.</param>
/// <param name="State">Whether the backup is a draft, partial or complete.</param>
internal sealed partial record BackupName(
    string Text, string Series, int Number, DateTimeOffset Time, BackupState State)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    public static string TextOf(string series, int number, DateTimeOffset time) => FormattableString.Invariant(
        $"{series}-{number:000000}-{time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}.backup");

    /// <summary>Returns null for the name of any other file.</summary>
    public static BackupName? Parse(string text)
    {
        var parts = Pattern().Match(text).Groups;
        var timeText = parts["time"].Value;
        if (!DateTimeOffset.TryParseExact(
            timeText, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            return null;
        }

        var number = int.Parse(parts["number"].Value, CultureInfo.InvariantCulture);
        var state = parts["suffix"].Value switch
        {
            "" => BackupState.Complete,
            BackupMaker.PartialSuffix => BackupState.Partial,
            _ => BackupState.Draft,
        };
        return new BackupName(text, parts["series"].Value, number, time, state);
    }

    [GeneratedRegex(
        "^(?<series>.+)-(?<number>[0-9]{6,9})-(?<time>[0-9]{8}T[0-9]{6}Z)"
        + @"\.backup(?<suffix>\.partial|\.\w{8}\.\w{3}\.tmp)?\z")]
    private static partial Regex Pattern();
}

internal enum BackupState
{
    /// <summary>The file is being written, or its writer was killed.</summary>
    Draft,
    Partial,
    Complete,
}
