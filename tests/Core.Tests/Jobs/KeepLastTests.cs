using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>Which finished jobs a schedule keeps. The tests number its jobs from the oldest.</summary>
public sealed class KeepLastTests
{
    private static readonly JobKey Key = AVnode.Key("s");
    private readonly AVnode _vnode = new();
    private readonly List<string> _ids = [];

    private ScheduleRow Row => _vnode.Machine.GetSchedule(Key)!.Row;

    private IEnumerable<int> Kept => Enumerable.Range(0, _ids.Count).Where(job => _vnode.Get(_ids[job]) is not null);

    [Theory]
    [InlineData(1, "120")]
    [InlineData(2, "3210")]
    [InlineData(4, "5027164839")]
    public void The_newest_jobs_stay_in_whatever_order_the_jobs_finish(int keepLast, string order)
    {
        Fill(keepLast, order.Length);

        order.ToList().ForEach(digit => Finish(digit - '0', OutcomeKind.Complete));

        Assert.Equal(Enumerable.Range(order.Length - keepLast, keepLast), Kept);
        Assert.Equal(_ids[^keepLast..], Row.Finished.Select(job => OccurrenceId.Of("s", job.Name)));
    }

    [Fact]
    public void The_late_outcome_of_an_older_unknown_job_does_not_remove_a_newer_job()
    {
        Fill(keepLast: 1, count: 2);
        var claim = Finish(0, OutcomeKind.Unknown);
        Finish(1, OutcomeKind.Complete);

        Assert.True(_vnode.Resolve(_ids[0], claim, OutcomeKind.Complete).IsOk);

        Assert.Equal([1], Kept);
    }

    [Fact]
    public void An_older_job_that_is_redriven_or_cancelled_does_not_remove_a_newer_job()
    {
        Fill(keepLast: 1, count: 3);
        Finish(0, OutcomeKind.Dead);
        Finish(2, OutcomeKind.Complete);

        _vnode.Ask(JobCommandKind.Redrive, _ids[0]);
        Finish(0, OutcomeKind.Complete);
        Assert.True(_vnode.Ask(JobCommandKind.Cancel, _ids[1]).IsOk);

        Assert.Equal([2], Kept);
    }

    [Fact]
    public void A_pause_reports_the_cancel_of_an_older_job_before_its_removal()
    {
        Fill(keepLast: 1, count: 2);
        Finish(1, OutcomeKind.Complete);
        Assert.True(_vnode.Apply(_vnode.AskOf(JobCommandKind.Move, _ids[0], delayMs: 60_000)).IsOk);

        _vnode.Apply(new PauseSchedule { Key = Key, Time = _vnode.Now });

        Assert.Equal(
            [ScheduleEventKind.Cancelled, ScheduleEventKind.Erased],
            _vnode.Output.ScheduleEvents.Select(static happened => happened.Kind));
    }

    [Fact]
    public void Entries_of_level_1_keep_the_job_that_finished_last()
    {
        _vnode.Level = new FeatureLevel(1);
        Fill(keepLast: 1, count: 2);

        Finish(1, OutcomeKind.Complete);
        Finish(0, OutcomeKind.Complete);

        Assert.Equal([0], Kept);
    }

    private void Fill(int keepLast, int count)
    {
        var definition = new ScheduleDefinition
        {
            Timetable = new Timetable { EveryMs = 1_000 },
            Content = new JobContent { Route = AVnode.Route },
            KeepLast = keepLast,
        };
        _vnode.Apply(new PutSchedule { Key = Key, Time = _vnode.Now, RouteRevision = new(1), Definition = definition });
        var range = new TimeRange(_vnode.Now + 1, _vnode.Now + 60_000);
        var timeline = Timeline.Of(definition.Timetable, UtcOnly.Instance, _vnode.Now)!;
        _vnode.Now = range.To;
        foreach (var command in BackfillSchedule.For(Key, Row, timeline, range, count))
        {
            Assert.True(_vnode.Apply(command with { Time = _vnode.Now }).IsNew);
            _ids.Add(OccurrenceId.Of("s", command.Occurrence.Name));
        }
    }

    private CommandNumber Finish(int job, OutcomeKind outcome)
    {
        var claim = _vnode.Claim(_ids[job], DeliveryMode.AtMostOnce);
        Assert.True(_vnode.Resolve(_ids[job], claim, outcome).IsOk);
        return claim;
    }
}
