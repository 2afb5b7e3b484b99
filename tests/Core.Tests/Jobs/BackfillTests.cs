using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>One command backfills a run of times.</summary>
public sealed class BackfillTests
{
    private const string Golden =
        "02010000001B000005640063006900000000000000000000020403020201060801";
    private static readonly JobKey Key = AVnode.Key("s");

    internal static BackfillSchedule Sample => new()
    {
        Key = JobKey.Of("d", "c", "i"),
        Occurrence = new(new UnixMs(1), new LocalMs(2), OccurrenceKind.Utc),
        Range = new(new UnixMs(1), new UnixMs(1)),
        Later = [new(new UnixMs(3), new LocalMs(4), OccurrenceKind.Local)],
    };

    [Fact]
    public void The_bytes_of_a_run_are_pinned()
    {
        var batch = new LevelBatch { Level = new FeatureLevel(2) };
        batch.TryAdd(Sample);

        Assert.Equal(Golden, Convert.ToHexString(batch.Payload));
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out var read));
        Assert.Equal(Sample.Later, Assert.IsType<BackfillSchedule>(Assert.Single(read)).Later.AsEnumerable());
    }

    [Fact]
    public void A_run_leaves_the_same_schedule_as_single_commands_and_skips_filled_times()
    {
        var (joined, single) = (new AVnode(), new AVnode());
        var times = Prepare(joined, 10);
        Prepare(single, 10).ForEach(time => single.Apply(time));
        joined.Apply(times[4] with { Salt = 100 });

        var answer = joined.Apply(BackfillSchedule.Join([.. times]));

        Assert.Equal((9, times[^1].Occurrence.Time), (answer.RestoredCount, answer.TriggerTime));
        Assert.Equal(single.Due(), joined.Due());
        Assert.Equal(RowOf(single).Filled.Ranges.AsEnumerable(), RowOf(joined).Filled.Ranges);
        Assert.Equal(10, joined.Due().Select(id => JobRow.Decode(RowOfJob(joined, id))!.Salt).Distinct().Count());
    }

    [Fact]
    public void A_run_ends_at_a_gap_and_at_its_limit()
    {
        var times = Prepare(new AVnode(), 200);

        Assert.Equal(BackfillSchedule.TimesMax - 1, BackfillSchedule.Join([.. times]).Later.Length);
        Assert.Single(BackfillSchedule.Join([times[0], times[1], times[3]]).Later);
    }

    [Fact]
    public void A_run_that_fills_its_vnode_reports_how_far_it_came_and_the_next_one_is_refused()
    {
        var vnode = new AVnode(new JobOptions { LiveJobsMax = 3 });
        var times = Prepare(vnode, 5);

        var first = vnode.Apply(BackfillSchedule.Join([.. times]));
        var second = vnode.Apply(BackfillSchedule.Join([.. times[3..]]));

        Assert.Equal((true, 3, times[2].Occurrence.Time), (first.IsOk, first.RestoredCount, first.TriggerTime));
        Assert.Equal(ErrorCode.VNodeFull, second.Code);
    }

    private static ScheduleRow RowOf(AVnode vnode) => vnode.Machine.GetSchedule(Key)!.Row;

    private static ReadOnlyMemory<byte> RowOfJob(AVnode vnode, string id) =>
        vnode.Machine.GetForBackup(JobKey.Of(Key.Database, Key.Collection, id))!.Row;

    private static List<BackfillSchedule> Prepare(AVnode vnode, int count)
    {
        var definition = new ScheduleDefinition
        {
            Timetable = new Timetable { Cron = "* * * * *" },
            Content = new JobContent { Route = AVnode.Route },
        };
        vnode.Apply(new PutSchedule { Key = Key, Time = vnode.Now, RouteRevision = new(1), Definition = definition });
        var timeline = Timeline.Of(definition.Timetable, UtcOnly.Instance, vnode.Now)!;
        var lastDay = new TimeRange(vnode.Now - 86_400_000, vnode.Now);
        return BackfillSchedule.For(Key, RowOf(vnode), timeline, lastDay, count)
            .ConvertAll(time => time with { Time = vnode.Now });
    }
}
