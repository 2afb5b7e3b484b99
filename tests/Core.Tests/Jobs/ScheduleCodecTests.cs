using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

public sealed class ScheduleCodecTests
{
    private const string GoldenBatch =
        "01080000001000000564006300690102040300000000000000092A202A202A202A202A000000035554430204060104036400"
        + "720000013100010A020C07001100000564006300690000000000000000000012000005640063006900000000000000000000"
        + "1300000564006300690000000000000000000014000005640063006900000000000000000000150000056400630069000000"
        + "000000000000000E10020A121600000564006300690000000000000000000001010417000005640063006902010E1002040A"
        + "12020406080608010500000000000000000000";

    private const string GoldenRow =
        "01020204000000000202040355544300000000036400720000013100010A020C070002040608000000000000000000000102"
        + "060A1201016101016205010A120A120A12010A1201016308020406080A12000000000000";

    private const string GoldenLevel3 =
        "02070000001000000564006300690000000000000000000006406461696C7901050000035554430000000003640072000001"
        + "3100010A020C0700100000056400630069000000000000000000000003010208000003555443000000000364007200000131"
        + "00010A020C070010000005640063006900000000000000000000092A202A202A202A202A0000000355544302040601040364"
        + "00720000013100810A020C070010000005640063006900000000000000000000092A202A202A202A202A0000000355544302"
        + "04060104036400720000013100010A020C07020204060A121700000564006300690000000000000000020000000000000000"
        + "16000005640063006900000000000000000000440101000000092A202A202A202A202A000000035554430204060104036400"
        + "720000013100010A020C070000000000000000000000000000000107060A1200000000000000001000000564006300690000"
        + "0000000000000000092A202A202A202A202A00000003555443020406010403640072002004613D3100013100010A020C0700";

    private const string GoldenLevel5 =
        "030400000010000005640063006900000000000000000000092A202A202A202A202A00000003555443020406010403640072"
        + "0000013100610A020C07036400611000160000056400630069000000000000000000004E0101000000092A202A202A202A20"
        + "2A000000035554430204060104036400720000013100410A020C070364006110000000000000000000000000000000000000"
        + "0000000000000000080A000C0E10001700000564006300690000000000000000040000000000000000020406082700000564"
        + "0063006900000000000000000000";

    private const string GoldenLevel6 =
        "040100000010000005640063006900000000000000000000092A202A202A202A202A00000003555443020406010403640072"
        + "0000013100110A020C0700";

    private const string GoldenAlerts =
        "020200000010000005640063006900000000000000000000092A202A202A202A202A00000003555443020406010403640072"
        + "0000013100410A020C07036400611000160000056400630069000000000000000000004B0101000000092A202A202A202A20"
        + "2A000000035554430204060104036400720000013100410A020C070364006110000000000000000000000000000000000000"
        + "0000000000020406080A0C00";

    private static readonly JobKey Key = JobKey.Of("d", "c", "i");
    private static readonly Occurrence Time = new(new UnixMs(7), new LocalMs(8), OccurrenceKind.Repeated);
    private static readonly TimetableCursor Cursor = new(new UnixMs(1), new UnixMs(2), new LocalMs(3), new LocalMs(4));
    private static readonly TimeRange Range = new(new UnixMs(5), new UnixMs(9));

    private static readonly ScheduleDefinition Definition = new()
    {
        Timetable = new() { Cron = "* * * * *", Start = new(1), End = new(2), Count = 3, ExcludedDays = [4] },
        Content = new JobContent { Route = RouteKey.Of("d", "r"), Meta = "1"u8.ToArray() },
        Missed = MissedPolicy.All,
        MissedWindowMs = 5,
        Overlap = OverlapPolicy.Wait,
        JitterMs = 6,
        KeepLast = 7,
    };

    internal static JobCommand[] Samples =>
    [
        new PutSchedule { Key = Key, IfMatch = new(1), RouteRevision = new(2), Salt = 3, Definition = Definition },
        new DeleteSchedule { Key = Key },
        new PauseSchedule { Key = Key },
        new ResumeSchedule { Key = Key },
        new RunSchedule { Key = Key },
        new BackfillSchedule { Key = Key, Occurrence = Time, Range = Range },
        new RestoreSchedule { Key = Key, Row = new byte[] { 1 }, NumbersFrom = new(2) },
        new AdvanceSchedule
        {
            Key = Key,
            Step = new(1),
            Occurrence = Time,
            Skipped = new(2, Range.From, Range.To, Cursor),
            Next = new(3),
            Missed = new(new UnixMs(4), SkipReason.Paused),
            ZoneEdition = 5,
        },
    ];

    /// <summary>Each has one field of that level.</summary>
    internal static JobCommand[] OfLevel3 =>
    [
        Put(Definition with { Timetable = new() { Cron = "@daily", Dialect = CronDialect.Aws } }),
        Put(Definition with { Timetable = new() { Calendar = new(2, CalendarUnit.Months, new LocalMs(4)) } }),
        Put(Definition with { PausesWithRoute = true }),
        Put(Definition) with { Switch = new(new(1), new(2), 3, Range) },
        new AdvanceSchedule { Key = Key, CutsDelay = true },
        new RestoreSchedule
        {
            Key = Key,
            Row = Encode(new ScheduleRow
            {
                State = ScheduleState.Active,
                Definition = Definition,
                Skips = [new(SkipReason.Updated, 3, Range.From, Range.To)],
            }),
        },
        Put(Definition with { Content = Definition.Content with { Tags = JobTags.Of([new("a", "1")]) } }),
    ];

    internal static JobCommand[] WithAlerts =>
    [
        Put(Definition with { Alert = new(RouteKey.Of("d", "a"), 8) }),
        new RestoreSchedule
        {
            Key = Key,
            Row = Encode(new ScheduleRow
            {
                State = ScheduleState.Active,
                Definition = Definition with { Alert = new(RouteKey.Of("d", "a"), 8) },
                Watch = new()
                {
                    Succeeded = new(1),
                    SucceededAt = new(2),
                    NotBefore = new(3),
                    Awaited = new(4),
                    AwaitedSince = new(5),
                    OverdueSince = new(6),
                },
            }),
        },
    ];

    /// <summary>Each has one field of that level.</summary>
    internal static JobCommand[] OfLevel5 =>
    [
        Put(Definition with { Alert = new(RouteKey.Of("d", "a"), 8) { OnRecovery = true } }),
        new RestoreSchedule
        {
            Key = Key,
            Row = Encode(new ScheduleRow
            {
                State = ScheduleState.Active,
                Definition = Definition with { Alert = new(RouteKey.Of("d", "a"), 8) },
                Watch = new() { Awaited = new(4), AwaitedSince = new(5), Closed = new(6, new(7), new(8)) },
            }),
        },
        new AdvanceSchedule { Key = Key, Closed = new(1, new(2), new(3)), AwaitedSince = new(4) },
        new RunSchedule { Key = Key, IfIdle = true },
    ];

    internal static JobCommand[] OfLevel6 => [Put(Definition with { ReplacesRetries = true })];

    [Fact]
    public void The_bytes_of_level_6_are_pinned()
    {
        var bytes = Encode(OfLevel6, level: 6);

        Assert.True(Convert.ToHexString(bytes) == GoldenLevel6, Convert.ToHexString(bytes));
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(bytes.AsSpan(), out var commands));
        Assert.Equal(bytes, Encode([.. commands], level: 6));
    }

    [Fact]
    public void The_bytes_of_level_5_are_pinned()
    {
        var bytes = Encode(OfLevel5, level: 5);
        var row = ((RestoreSchedule)OfLevel5[1]).Row;

        Assert.True(Convert.ToHexString(bytes) == GoldenLevel5, Convert.ToHexString(bytes));
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(bytes.AsSpan(), out var commands));
        Assert.Equal(bytes, Encode([.. commands], level: 5));
        Assert.Equal(row.ToArray(), Encode(ScheduleRow.Decode(row)!));
    }

    [Fact]
    public void The_bytes_of_alerts_are_pinned()
    {
        var bytes = Encode(WithAlerts, level: 4);
        var row = ((RestoreSchedule)WithAlerts[1]).Row;

        Assert.True(Convert.ToHexString(bytes) == GoldenAlerts, Convert.ToHexString(bytes));
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(bytes.AsSpan(), out var commands));
        Assert.Equal(bytes, Encode([.. commands], level: 4));
        Assert.Equal(row.ToArray(), Encode(ScheduleRow.Decode(row)!));
    }

    [Fact]
    public void The_bytes_of_level_3_are_pinned()
    {
        var bytes = Encode(OfLevel3, level: 3);

        Assert.True(Convert.ToHexString(bytes) == GoldenLevel3, Convert.ToHexString(bytes));
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(bytes.AsSpan(), out var commands));
        Assert.Equal(bytes, Encode([.. commands], level: 3));
    }

    [Fact]
    public void The_bytes_of_commands_and_rows_are_pinned()
    {
        var row = new ScheduleRow
        {
            State = ScheduleState.Paused,
            Version = new(1),
            Step = new(2),
            Definition = Definition with { Timetable = new() { Dates = [new(1), new(2)] } },
            Cursor = Cursor,
            Skips = [new(SkipReason.Overlap, 3, Range.From, Range.To)],
            Open = ["a"],
            Finished = [new("b", JobState.Dead)],
            Settled = new([new(Range, Range, Range)], Range),
            Newest = new("c", new(4), Cursor, new(Range)),
        };

        var actual = $"{Convert.ToHexString(Encode(Samples))} {Convert.ToHexString(Encode(row))}";

        Assert.True(actual == $"{GoldenBatch} {GoldenRow}", actual);
        Assert.Equal(Encode(row), Encode(ScheduleRow.Decode(Encode(row))!));
    }

    [Fact]
    public void Changed_bytes_are_refused_or_applied_without_a_crash()
    {
        var (draws, acceptedCount) = (new SplitMix64(1), 0);
        for (var i = 0; i < 3_000; i++)
        {
            var bytes = i % 2 == 0 ? Encode(Samples) : Encode(OfLevel3, level: 3);
            bytes[draws.Below(bytes.Length)] = (byte)draws.Next();
            if (CommandBatch.TryDecode(bytes.AsSpan(), out var commands) == ErrorCode.None)
            {
                var create = new PutSchedule { Key = Key, Definition = Definition, Time = new(1_000) };
                new AVnode().ApplyAll([create, .. commands.Reverse().Select(one => one with { Time = one.Time + 9 })]);
                acceptedCount++;
            }
        }

        Assert.InRange(acceptedCount, 100, 2_900);
    }

    [Fact]
    public void Any_text_is_a_cron_expression_or_has_an_error_within_the_text()
    {
        var draws = new SplitMix64(1);
        string[] parts = ["*", "*", "1", "5", "31", "0", "99", "L", "W", "#", "-", "/", ",", "?", "MON", "@", "x", " "];
        for (var i = 0; i < 20_000; i++)
        {
            string[] fields = ["*", "*", "*", "*", "*", "*"];
            fields[draws.Below(6)] =
                string.Concat(Enumerable.Range(0, 1 + (i % 4)).Select(_ => parts[draws.Below(parts.Length)]));
            var text = string.Join(' ', fields);

            var isRight = CronExpression.Parse(text, CronDialect.None, out var error) is { } cron
                ? cron.Next(default) is not null
                : error!.Length >= 0 && error.Start + error.Length <= text.Length;

            Assert.True(isRight, text);
        }
    }

    private static PutSchedule Put(ScheduleDefinition definition) => new() { Key = Key, Definition = definition };

    private static byte[] Encode(JobCommand[] commands, ushort level = 1)
    {
        var batch = new LevelBatch { Level = new FeatureLevel(level) };
        Assert.All(commands, command => Assert.True(batch.TryAdd(command)));
        return batch.Payload.ToArray();
    }

    private static byte[] Encode(ScheduleRow row)
    {
        var writer = new ByteWriter();
        row.Write(writer);
        return writer.Written.ToArray();
    }
}
