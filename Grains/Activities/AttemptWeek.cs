using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>One node's history of a route, or of all routes of a database. Minutes are counted since 1970.</summary>
[GenerateSerializer]
[Alias("timemachine.attempt-week")]
internal sealed class AttemptWeek
{
    public const int Hours = 7 * 24;

    public const int SuccessesMax = 4;

    private const int FailuresMax = 8;

    /// <summary>The limit for changes, and separately for holds and releases.</summary>
    private const int EventsMax = 32;

    /// <summary>The job has the whole message.</summary>
    private const int MessageCharsMax = 256;

    [Id(0)]
    private AttemptSeries _hours = new();

    [Id(1)]
    private List<PastAttempt> _failures = [];

    [Id(2)]
    private List<PastAttempt> _successes = [];

    [Id(3)]
    private List<RouteEvent> _changes = [];

    [Id(4)]
    private List<RouteEvent> _holds = [];

    [Id(5)]
    public required string Database { get; init; }

    /// <summary>The route's id; null for the totals of the database.</summary>
    [Id(6)]
    public string? Route { get; init; }

    [Id(7)]
    public AttemptHour Hour { get; init; } = new();

    /// <summary>The minute of the last attempt or event.</summary>
    [Id(8)]
    public int LastMinute { get; private set; }

    /// <summary>For a database, the last minute whose attempts may be missing from its routes; 0 for none.</summary>
    [Id(9)]
    public int LossMinute { get; set; }

    /// <summary>The value of <see cref="Bytes"/> that its <see cref="WeekTable"/> has counted.</summary>
    [field: NonSerialized]
    public int CountedBytes { get; set; }

    /// <summary>An estimate of its memory, with its entries in the tables.</summary>
    public int Bytes => 450 + BytesOf(Database) + BytesOf(Route) + Hour.Bytes + _hours.Bytes
        + BytesOf(_failures) + BytesOf(_successes) + (56 * (_changes.Count + _holds.Count));

    public PastAttempt? LastFailure => _failures.LastOrDefault();

    public bool IsHeld => _holds is [.., { Kind: RouteEventKind.Held }];

    public static AttemptWeek Read(WireValue value) => new()
    {
        _hours = AttemptSeries.Read(value[0]!),
        _failures = value.ListOf(1, WireRecords.ReadAttempt),
        _successes = value.ListOf(2, WireRecords.ReadAttempt),
        _changes = value.ListOf(3, WireRecords.ReadEvent),
        _holds = value.ListOf(4, WireRecords.ReadEvent),
        Database = value.TextOf(5)!,
        Route = value.TextOf(6),
        Hour = AttemptHour.Read(value[7]!),
        LastMinute = value.IntOf(8),
        LossMinute = value.IntOf(9),
    };

    public static void Write(WireWriter writer, AttemptWeek week)
    {
        writer.Object(0, week._hours, AttemptSeries.Write);
        writer.Objects(1, week._failures, WireRecords.Write);
        writer.Objects(2, week._successes, WireRecords.Write);
        writer.Objects(3, week._changes, WireRecords.Write);
        writer.Objects(4, week._holds, WireRecords.Write);
        writer.Text(5, week.Database);
        writer.Text(6, week.Route);
        writer.Object(7, week.Hour, AttemptHour.Write);
        writer.Number(8, week.LastMinute);
        writer.Number(9, week.LossMinute);
    }

    public void Count(int minute, in CountedAttempt attempt)
    {
        LastMinute = minute;
        Hour.Add(minute, attempt);
        _hours.Add(minute / AttemptHour.Minutes, Hours, attempt);
    }

    /// <summary>Adds an attempt to the last ones. To stay cheap, it takes only a few successes in each second.
    /// </summary>
    public void Remember(long atMs, JobKey job, in AttemptResult result)
    {
        if (result.Verdict != AttemptVerdict.Done)
        {
            var (error, message) = (AttemptErrorText.Of(result.Error), StartOf(result.Message));
            Append(_failures, new(atMs, result.HttpStatus, error, message, job.Collection, job.Id), FailuresMax);
        }
        else if (_successes.Count < SuccessesMax || Math.Abs(atMs - _successes[0].AtMs) >= 1_000)
        {
            Append(_successes, new(atMs, result.HttpStatus, null, null, job.Collection, job.Id), SuccessesMax);
        }
    }

    public void Remember(RouteEvent happened)
    {
        LastMinute = AttemptHour.MinuteOf(happened.AtMs);
        Append(happened.Version == 0 ? _holds : _changes, happened, EventsMax);
    }

    /// <summary>Forgets the last attempts that have reached an age, because they name jobs and quote messages.
    /// </summary>
    /// <returns>Whether there were any.</returns>
    public bool ForgetAttempts(long nowMs, long ageMs)
    {
        // An attempt from a clock that was ahead must not stay until that time.
        bool IsOld(PastAttempt attempt) => Math.Abs(nowMs - attempt.AtMs) >= ageMs;
        return _failures.RemoveAll(IsOld) + _successes.RemoveAll(IsOld) > 0;
    }

    public NodeHistory Read(HistoryQuery query) => new()
    {
        Steps = [.. (query.StepMinutes == 1 ? Hour.Series : _hours).Read(query.LastStep, query.StepCount)],
        Attempts = [.. _failures, .. _successes],
        Events = [.. _changes, .. _holds],
    };

    private static int BytesOf(string? text) => text is null ? 0 : 24 + (sizeof(char) * text.Length);

    private static int BytesOf(List<PastAttempt> attempts)
    {
        var bytes = 0;
        foreach (var (_, _, _, message, collection, id) in attempts)
        {
            bytes += 80 + BytesOf(message) + BytesOf(collection) + BytesOf(id);
        }

        return bytes;
    }

    private static string? StartOf(string? message) => message?.Length > MessageCharsMax
        ? message[..(MessageCharsMax - (char.IsLowSurrogate(message[MessageCharsMax]) ? 1 : 0))]
        : message;

    private static void Append<T>(List<T> list, T item, int countMax)
    {
        list.RemoveRange(0, Math.Max(0, list.Count + 1 - countMax));
        list.Add(item);
    }
}
