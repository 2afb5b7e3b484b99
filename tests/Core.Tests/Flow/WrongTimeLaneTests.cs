using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>A job that got its time from a clock that was far ahead delays no other job of its lane.</summary>
public sealed class WrongTimeLaneTests
{
    private const string Wrong = "{k}wrong";
    private const string New = "{k}new";
    private const long DelayMs = 5_000;
    private const long HourMs = 3_600_000;
    private const long DayMs = 24 * HourMs;
    private const long YearMs = 365 * DayMs;
    private static readonly FeatureLevel Level5 = new(5);
    private readonly AVnode _vnode = new();

    public static MatrixTheoryData<string, string> PairsOfWays => new(
        ["create", "batch", "replace", "debounce", "successor", "move", "retry", "redrive", "restore"],
        ["create", "batch", "replace", "debounce", "successor", "move"]);

    [Theory]
    [MemberData(nameof(PairsOfWays))]
    public void A_job_that_is_written_after_the_correction_is_due_at_its_own_time(string wrongWay, string newWay)
    {
        WriteAhead(wrongWay, YearMs);

        Write(newWay, New);

        AssertIsNextAndOnTime(New);
    }

    [Theory]
    [InlineData("create", 121_000)]
    [InlineData("create", HourMs)]
    [InlineData("retry", 121_000)]
    [InlineData("retry", HourMs)]
    public void A_step_of_over_two_minutes_does_not_spread(string way, long aheadMs)
    {
        WriteAhead(way, aheadMs);

        Write("create", New);

        AssertIsNextAndOnTime(New);
    }

    [Theory]
    [InlineData("create")]
    [InlineData("retry")]
    public void A_lane_that_got_a_wrong_time_under_an_older_release_does_not_pass_it_on(string way)
    {
        _vnode.Level = Level5;
        WriteAhead(way, YearMs);
        _vnode.Now += YearMs;
        _vnode.EnterDelayed("{k}second", DelayMs);
        _vnode.Now -= YearMs;
        Assert.Equal(_vnode.Now + YearMs + DelayMs, _vnode.EnterDelayed("{k}raised", DelayMs).TriggerTime);
        _vnode.Ask(JobCommandKind.Cancel, "{k}second");
        _vnode.Restart();
        _vnode.Level = FeatureLevel.Newest;
        _vnode.Now += DayMs;

        Write("create", New);

        AssertIsNextAndOnTime(New);
    }

    [Fact]
    public void A_cancel_of_the_wrong_job_leaves_no_wrong_time_behind()
    {
        WriteAhead("create", YearMs);
        Write("create", "{k}second");
        _vnode.Ask(JobCommandKind.Cancel, Wrong);
        _vnode.Now += DayMs;

        var answer = _vnode.EnterDelayed(New, DelayMs);

        Assert.Equal((_vnode.Now + DelayMs, JobWarning.None), (answer.TriggerTime, answer.Warning));
    }

    [Fact]
    public void A_redriven_job_does_not_wait_for_a_retry_of_next_year()
    {
        _vnode.Enter(New);
        _vnode.Run(New, OutcomeKind.Dead);
        WriteAhead("retry", YearMs);

        _vnode.Ask(JobCommandKind.Redrive, New);

        Assert.Equal([New], _vnode.Due(_vnode.Now + 1));
    }

    [Fact]
    public void A_restored_job_does_not_wait_for_a_retry_of_next_year()
    {
        var source = new AVnode();
        source.EnterDelayed(New, DelayMs);
        WriteAhead("retry", YearMs);

        Restore(source);

        AssertIsNextAndOnTime(New);
    }

    [Theory]
    [InlineData(YearMs, 0)]
    [InlineData(YearMs, 2_000)]
    [InlineData(31 * DayMs, 2_000)]
    [InlineData(0, DayMs)]
    public void A_restored_job_waits_no_longer_than_the_gap_of_its_lane(long aheadMs, long gapMs)
    {
        var source = new AVnode();
        source.Enter("{k}first");
        source.Enter(New, delayMs: 1);
        source.Enter("{k}last", delayMs: 2, gapMs: gapMs);
        source.Now += aheadMs;
        source.Run("{k}first");

        Restore(source);

        Assert.Equal(_vnode.Now + Math.Max(1, gapMs), _vnode.Get(New)!.Due);
    }

    [Fact]
    public void A_retry_of_next_year_keeps_its_attempts_and_runs_at_its_time()
    {
        WriteAhead("retry", YearMs);
        Write("create", New);
        _vnode.Now += DelayMs;
        _vnode.Run(New);

        _vnode.Now += YearMs + DelayMs;

        Assert.Equal(1, _vnode.Get(Wrong)!.AttemptCount);
        Assert.Equal([Wrong], _vnode.RunDue());
    }

    [Theory]
    [InlineData(6, 60_000)]
    [InlineData(5, YearMs)]
    public void A_retry_keeps_its_place_through_a_small_step_and_under_the_older_rules(ushort level, long aheadMs)
    {
        _vnode.Level = new FeatureLevel(level);
        WriteAhead("retry", aheadMs);

        _vnode.Enter(New);

        Assert.DoesNotContain(New, _vnode.Due());
    }

    [Fact]
    public void A_retry_of_next_year_begins_no_gap_when_it_yields_its_place()
    {
        _vnode.Now += YearMs;
        _vnode.Enter(Wrong, gapMs: HourMs);
        _vnode.Run(Wrong, OutcomeKind.Retry);
        _vnode.Now -= YearMs;
        _vnode.Enter("{k}later", 2 * YearMs, gapMs: HourMs);
        _vnode.Now += 30 * DayMs;

        _vnode.Enter(New, gapMs: HourMs);

        Assert.Equal(0, _vnode.Get(New)!.Due - _vnode.Now);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(6)]
    public void A_restored_job_keeps_a_gap_whose_fixed_limits_are_restored_after_it(ushort level)
    {
        _vnode.Level = new FeatureLevel(level);
        var source = new AVnode();
        source.Enter("{k}first");
        source.Enter(New, delayMs: 1);
        var lane = LaneRow.KeyOf(AVnode.Key(New));
        var fix = new FixLane { Time = source.Now, Key = lane, Limits = source.EntryOf(New, 0, 1, DayMs).Content.Lane };
        Assert.True(source.Apply(fix).IsOk);
        source.Run("{k}first");
        Assert.Equal(DayMs, source.Get(New)!.Due - source.Now);

        Restore(source);
        Assert.True(_vnode.Apply(fix with { IfUnset = true }).IsOk);

        Assert.Equal(DayMs, _vnode.Get(New)!.Due - _vnode.Now);
    }

    private void AssertIsNextAndOnTime(string id)
    {
        var job = _vnode.Get(id)!;
        Assert.Equal((_vnode.Now + DelayMs, _vnode.Now + DelayMs), (job.TriggerTime, job.Due));
        Assert.Equal([id], _vnode.Due());
    }

    private void WriteAhead(string way, long aheadMs)
    {
        _vnode.Now += aheadMs;
        Write(way, Wrong);
        _vnode.Now -= aheadMs;
    }

    /// <summary>Leaves a job in the lane, whose trigger time is the delay after the present time.</summary>
    private void Write(string way, string id)
    {
        var put = _vnode.EntryOf(id, DelayMs) with { HasDelay = true };
        var create = _vnode.CreateOf(id, DelayMs) with { Content = put.Content, HasDelay = true };
        var debounce = _vnode.DebounceOf("m", DelayMs) with { Key = put.Key, Content = put.Content, HasDelay = true };
        switch (way)
        {
            case "create":
                _vnode.Apply(create);
                break;
            case "batch":
                _vnode.ApplyAll(create, create with { Key = AVnode.Key(id + "2"), RequestId = _vnode.NewRequest() });
                break;
            case "replace":
                _vnode.Enter(id, DayMs);
                _vnode.Apply(put with { IfMatch = _vnode.Get(id)!.Version });
                break;
            case "debounce":
                _vnode.Apply(debounce);
                break;
            case "successor":
                _vnode.Enter(id);
                _vnode.Claim(id);
                var claim = _vnode.Machine.VNode.Jobs.ClaimOf(put.Key)!.Number;
                Assert.True(_vnode.Apply(debounce).IsSuccessor);
                _vnode.Resolve(id, claim, OutcomeKind.Complete);
                break;
            case "move":
                _vnode.Enter(id, DayMs);
                var move = (MoveJob)_vnode.AskOf(JobCommandKind.Move, id, DelayMs);
                _vnode.Apply(move with { HasDelay = true, IfMatch = _vnode.Get(id)!.Version });
                break;
            case "retry" or "redrive":
                _vnode.Apply(create);
                _vnode.Now += DelayMs;
                _vnode.Run(id, way == "retry" ? OutcomeKind.Retry : OutcomeKind.Dead);
                Assert.True(way == "retry" || _vnode.Ask(JobCommandKind.Redrive, id).IsOk);
                _vnode.Now -= DelayMs;
                break;
            default:
                var source = new AVnode { Now = _vnode.Now };
                source.Apply(create);
                Restore(source);
                break;
        }
    }

    private void Restore(AVnode source)
    {
        var call = new ListBackupRows { Range = new("shop", "") };
        var rows = call.Read(source.Machine).Last()!.Value.BodyOf(call)!.Items;
        Assert.Equal(ErrorCode.None, BackupPage.TryRead(BackupPage.Encode(rows), out var page));
        var restore = new JobRestore
        {
            Case = RestoreCase.NewCluster,
            Now = _vnode.Now,
            Numbered = source.Machine.Numbered,
            VNodeCount = 1,
            Routes = new RouteTable(),
        };
        var command = Assert.Single(restore.RequestsFor(page!)).ToCommand(_vnode.Now, salt: 1_000, default);
        Assert.True(_vnode.Apply(command).IsOk);
    }
}
