using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Timetables;
using static TimeMachine.Core.Tests.Node.LimitedWorld;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The limits of a database hold through every operation that adds or enlarges something.</summary>
public sealed class DatabaseGrowthTests
{
    /// <summary>Each of the two other nodes may add one job that the last writer does not know of.</summary>
    private const int Slack = 2;

    private readonly LimitedWorld _shop = new();

    [Theory]
    [InlineData(100, 3)]
    [InlineData(100, 1)]
    [InlineData(7, 3)]
    [InlineData(640, 2)]
    public void A_burst_on_several_nodes_fills_the_database_and_hardly_more(int jobsMax, int nodeCount)
    {
        _shop.Limit(jobsMax);

        var codes = _shop.Burst(1_000, nodeCount, static id => Write(JobRequestKind.Create, id));

        Assert.InRange(_shop.Use.Jobs, jobsMax, jobsMax + ((nodeCount - 1) * Math.Max(1, jobsMax / 64)));
        Assert.Equal(1_000 - _shop.Use.Jobs, codes.Count(static code => code == ErrorCode.DatabaseJobsFull));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_bound_holds_while_messages_are_lost_and_commits_stall(ulong seed)
    {
        var draws = new SplitMix64(seed);
        _shop.Limit(jobsMax: 200);
        _shop.World.IsLost = message => !message.IsBatch && draws.Chance(1, 10);

        for (var step = 0; step < 2_000 && _shop.Use.Jobs < 200; step++)
        {
            var (node, id) = ((int)draws.Below(3), $"job-{step}");
            _shop.World.Nodes[node].IsApplyHeld = draws.Chance(1, 2);
            Enumerable.Range(0, 20).ToList().ForEach(i => _shop.Send(node, Write(JobRequestKind.Create, $"{id}-{i}")));
            _shop.World.Run((int)draws.Below(60));
        }

        _shop.World.Nodes.ForEach(static node => node.IsApplyHeld = false);
        _shop.World.Run(600);
        Assert.InRange(_shop.Use.Jobs, 200, 200 + (2 * 200 / 64));
    }

    [Fact]
    public void Jobs_that_are_not_applied_yet_stay_counted()
    {
        _shop.Limit(jobsMax: 10);
        _shop.World.Nodes[0].IsApplyHeld = true;

        for (var i = 0; i < 40; i++)
        {
            _shop.Send(0, Write(JobRequestKind.Create, $"job-{i}"));
            _shop.World.Run(50);
        }

        _shop.World.Nodes[0].IsApplyHeld = false;
        _shop.World.Run(10);
        Assert.Equal(10, _shop.Use.Jobs);
    }

    [Fact]
    public void Far_from_its_limits_a_database_needs_no_other_node()
    {
        _shop.World.IsLost = static message => !message.IsBatch;
        var begun = _shop.World.Now;

        var codes = _shop.Burst(1_000, 3, static id => Write(JobRequestKind.Create, id));

        Assert.Equal((1_000, true), (codes.Count(static code => code == ErrorCode.None), _shop.World.Now - begun < 10));
    }

    [Fact]
    public void A_silent_node_delays_an_almost_full_database_only_once()
    {
        _shop.Limit(jobsMax: 5);
        _shop.World.Run(12_000);
        var silent = _shop.World.Nodes.FindLast(node => node != _shop.World.Leader && node.Id.Value > 1)!.Id;
        _shop.World.IsLost = message => !message.IsBatch && message.From == silent;
        _shop.Ask(0, Write(JobRequestKind.Create, "first"));
        Assert.Equal(ErrorCode.Overloaded, _shop.Ask(0, Write(JobRequestKind.Create, "second")).Code);
        _shop.World.Run(500);

        var codes = _shop.Burst(10, 1, static id => Write(JobRequestKind.Create, id));

        Assert.Equal((5, 6), (_shop.Use.Jobs, codes.Count(static code => code == ErrorCode.DatabaseJobsFull)));
    }

    [Fact]
    public void A_new_limit_counts_the_jobs_that_other_nodes_had_not_reported()
    {
        _shop.Burst(99, 3, static id => Write(JobRequestKind.Create, $"old-{id}"));
        _shop.World.Run(12_000);
        _shop.Limit(jobsMax: 103);

        _shop.Burst(100, 1, static id => Write(JobRequestKind.Create, id));

        Assert.Equal(103, _shop.Use.Jobs);
    }

    [Fact]
    public void A_new_limit_does_not_wait_for_a_node_that_is_down()
    {
        _shop.World.Run(1_000);
        var down = _shop.World.Nodes.FindLast(node => node != _shop.World.Leader && node.Id.Value > 1)!.Id;
        _shop.World.IsLost = message => message.From == down || message.To == down;
        _shop.World.Run(2_000);
        _shop.Limit(jobsMax: 1_000);
        var begun = _shop.World.Now;

        var answer = _shop.Ask(0, Write(JobRequestKind.Create, "first"));

        Assert.Equal((ErrorCode.None, true), (answer.Code, _shop.World.Now - begun < 50));
    }

    [Fact]
    public void Replacements_take_no_room_from_new_jobs()
    {
        _shop.Limit(jobsMax: 4);
        _shop.Burst(3, 3, static id => Write(JobRequestKind.Create, id));

        var tokens = Enumerable.Range(0, 60)
            .Select(i => _shop.Send(i % 3, Write(JobRequestKind.Upsert, $"job-{i % 3}")));

        Assert.All(
            _shop.CodesOf([.. tokens, _shop.Send(1, Write(JobRequestKind.Create, "new"))]),
            static code => Assert.Equal(ErrorCode.None, code));
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(false, 60L)]
    [InlineData(true, null)]
    [InlineData(true, 60L)]
    public void Larger_versions_stop_at_the_limit_for_bytes(bool isSchedule, long? jobsMax)
    {
        const int BytesMax = 30_000;
        const int MetaBytes = 2_000;
        _shop.Limit(jobsMax, BytesMax);
        Assert.All(_shop.Burst(60, 3, id => Put(id, 0)), static code => Assert.Equal(ErrorCode.None, code));

        var codes = _shop.Burst(60, 3, id => Put(id, MetaBytes));

        Assert.InRange(_shop.Use.Bytes, BytesMax, BytesMax + (3 * (MetaBytes + (BytesMax / 64))));
        Assert.Equal([ErrorCode.None, ErrorCode.DatabaseBytesFull], codes.Distinct().Order());
        Assert.True(_shop.Ask(0, Put("job-0", MetaBytes)).IsOk);
        Assert.True(_shop.Ask(0, Put("job-0", 1)).IsOk);

        KeyedCall Put(string id, int bytes) =>
            isSchedule ? Schedule(id, bytes) : Write(JobRequestKind.Upsert, id, bytes);
    }

    [Fact]
    public void Tags_count_towards_the_limit_for_bytes()
    {
        var tags = JobTags.Of(Enumerable.Range(0, 8).Select(i => KeyValuePair.Create($"t{i}", new string('x', 128))));
        _shop.Limit(bytesMax: 30_000);

        _shop.Burst(100, 1, id => Write(JobRequestKind.Create, id, tags: tags));

        Assert.InRange(_shop.Use.Bytes, 30_000, 33_000);
    }

    [Fact]
    public void A_redrive_counts_as_a_new_job_but_needs_no_bytes()
    {
        _shop.Ask(0, Restore("dead", 3, JobState.Dead));
        _shop.Limit(jobsMax: 2, bytesMax: 1);

        var codes = Enumerable.Range(0, 3).Select(i => _shop.Ask(0, Write(JobRequestKind.Redrive, $"dead-{i}")).Code);

        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.DatabaseJobsFull], codes.ToList());
    }

    [Theory]
    [InlineData(100, 100 + Slack)]
    [InlineData(450, 450)]
    public void A_bulk_redrive_skips_only_the_jobs_that_have_no_room(int jobsMax, int changedMax)
    {
        var filter = new JobFilter { Database = "shop", States = StateSet.Of(JobState.Dead) };
        var start = new ChangeOperation(new OperationSpec { Id = 1, Action = BulkAction.Redrive, Filter = filter });
        _shop.Burst(3, 3, static id => Restore(id, 150, JobState.Dead));
        _shop.Limit(jobsMax);

        foreach (var (vnode, node) in _shop.World.Nodes.Index())
        {
            node.Core.Call(ulong.MaxValue, NodeWorld.VNode(vnode), start, _shop.World.Now, node.Output);
        }

        _shop.World.RunUntil(() => Rows().Count(static row => row.IsFinished) == 3);
        Assert.InRange(_shop.Use.Jobs, jobsMax, changedMax);
        Assert.Equal(
            (_shop.Use.Jobs, 450 - _shop.Use.Jobs),
            (Rows().Sum(static row => row.ChangedCount), Rows().Sum(static row => row.SkippedCount)));

        IEnumerable<OperationRow> Rows() => Enumerable.Range(0, 3).SelectMany(i => _shop.MachineOf(i).AllOperations);
    }

    [Fact]
    public void Runs_of_schedules_on_several_nodes_stop_at_the_limit()
    {
        _shop.Limit(jobsMax: 20);
        _shop.Burst(3, 3, static _ => Schedule("s"));

        _shop.Burst(90, 3, static _ => Change("s", new RunSchedule()));

        Assert.InRange(_shop.Use.Jobs, 20, 20 + Slack);
    }

    [Fact]
    public void Schedules_that_are_due_together_skip_only_the_times_that_have_no_room()
    {
        _shop.Limit(jobsMax: 80);
        _shop.Burst(60, 3, static id => Schedule(id, cron: "* * * * *"));

        _shop.World.Run(20_000);

        var rows = Enumerable.Range(0, 60)
            .Select(i => _shop.MachineOf(i % 3).GetSchedule(Key($"job-{i}"))!.Row).ToList();
        Assert.InRange(rows.Sum(static row => row.CreatedCount), 20, 20 + Slack);
        Assert.Equal(60, rows.Sum(static row => row.CreatedCount + row.SkippedCount));
    }

    [Fact]
    public void A_backfill_is_cut_to_the_room_that_is_left()
    {
        _shop.Limit(jobsMax: 11);
        var row = ((ScheduleView)_shop.Ask(0, Schedule("s")).Body!).Row;
        var timeline = Timeline.Of(row.Definition.Timetable, UtcOnly.Instance, row.CreatedAt)!;
        var left = BackfillSchedule.For(Key("s"), row, timeline, new TimeRange(new UnixMs(1), row.CreatedAt), 30);

        while (_shop.Ask(0, Change("s", BackfillSchedule.Join([.. left]))) is { IsOk: true } answer)
        {
            left.RemoveRange(0, answer.RestoredCount);
        }

        Assert.Equal((11, 20), (_shop.Use.Jobs, left.Count));
    }
}
