using System.Collections.Immutable;
using System.Globalization;
using System.Net;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the limits of a database. The nodes also check the upper bounds in their settings.</summary>
public static class DatabaseRules
{
    /// <summary>Returns the error if a limit is invalid; otherwise null.</summary>
    public static ErrorReply? Check(DatabaseSpec? database) => database is null
        ? InvalidField.Because("database", "is required")
        : NameRules.Check("db", database.Name)
            ?? CheckRange("routes_max", database.RoutesMax, 1, int.MaxValue)
            ?? CheckRange("jobs_max", database.JobsMax, 1, Limits.DatabaseLimitMax)
            ?? CheckRange("job_bytes_max", database.JobBytesMax, 1, Limits.DatabaseLimitMax)
            ?? CheckRange("claims_max", database.ClaimsMax, 1, int.MaxValue)
            ?? CheckRange(
                "request_bytes_max", database.RequestBytesMax, Limits.RequestBytesMin, Limits.DatabaseLimitMax)
            ?? CheckRetention("finished_retention_ms", database.FinishedRetentionMs)
            ?? CheckRetention("dead_retention_ms", database.DeadRetentionMs)
            ?? CheckNetworks(database.AllowNetworks);

    private static ErrorReply? CheckRetention(string field, long? value) =>
        CheckRange(field, value, Limits.RetentionMsMin, Limits.RetentionMsMax);

    private static ErrorReply? CheckRange(string field, long? value, long min, long max) =>
        value is { } given && (given < min || given > max) ? InvalidField.NotWithin(field, min, max) : null;

    private static ErrorReply? CheckNetworks(ImmutableArray<string>? networks)
    {
        const string field = "allow_networks";
        if (networks is not { IsDefaultOrEmpty: false } given)
        {
            return null;
        }

        if (given.Length > Limits.NetworksMax)
        {
            var limit = string.Create(CultureInfo.InvariantCulture, $"{Limits.NetworksMax}");
            return InvalidField.Because(field, $"must have at most {limit} entries", limit);
        }

        return given.All(IsNetwork)
            ? null
            : InvalidField.Because(field, "must have networks like 10.0.0.0/8, addresses and host names only");
    }

    private static bool IsNetwork(string? text) =>
        text is { Length: > 0 and <= Limits.NetworkCharsMax }
        && (IPNetwork.TryParse(text, out _) || IPAddress.TryParse(text, out _) || IsHostName(text));

    private static bool IsHostName(string text) =>
        !text.Contains('/', StringComparison.Ordinal)
        && Uri.CheckHostName(text.StartsWith("*.", StringComparison.Ordinal) ? text[2..] : text) == UriHostNameType.Dns;
}
