using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Tests.Jobs;

public sealed class ReplayTests
{
    public static readonly ReplayJob Sample = new() { Key = JobKey.Of("d", "c", "i"), Salt = 7 };

    private readonly AVnode _vnode = new();

    public ReplayTests() => _vnode.Create("a");

    [Fact]
    public void The_commands_are_pinned_and_read_as_they_were_written()
    {
        var outcome = new RecordOutcome { Key = Sample.Key, Outcome = OutcomeKind.Complete, KeepsDelivered = true };
        JobCommand[] commands = [Sample, outcome with { Message = "é", TraceId = 9 }];
        var batch = new LevelBatch { Level = new FeatureLevel(3) };
        Assert.True(commands.All(batch.TryAdd));

        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out var read));

        Assert.Equal(commands, read);
        Assert.Equal(
            "0202000000" + "1F0000" + "056400630069" + "0700000000000000" + "000000"
            + "070000" + "056400630069" + "0000" + "01" + "000000000000" + "0E" + "02C3A9" + "09".PadRight(32, '0'),
            Convert.ToHexString(batch.Payload));
    }

    [Fact]
    public void A_kept_job_has_its_earlier_failures_after_a_restart()
    {
        _vnode.Apply(_vnode.OutcomeOf("a", _vnode.Claim("a"), OutcomeKind.Retry) with { Message = "no", TraceId = 9 });
        _vnode.Ask(JobCommandKind.RunNow, "a");
        Deliver();

        _vnode.Restart();

        var job = _vnode.Get("a")!;
        Assert.Equal([("no", 9), (null, 0)], job.Attempts.Select(attempt => (attempt.Message, (int)attempt.TraceId)));
        Assert.Equal((JobState.Delivered, job.Content.Meta.Length + 2), (job.State, job.PayloadBytes));
    }

    [Fact]
    public void A_repeated_replay_does_not_send_the_job_a_third_time()
    {
        Deliver();
        var replay = _vnode.AskOf(JobCommandKind.Replay, "a");
        var first = _vnode.Apply(replay);
        Assert.Equal(["a"], _vnode.Due());
        Deliver();

        var repeat = _vnode.Apply(replay);

        Assert.Equal((true, first.Version), (repeat.IsOk, repeat.Version));
        Assert.Empty(_vnode.Due());
    }

    [Fact]
    public void A_replayed_job_does_not_expire()
    {
        var put = _vnode.UpsertOf("a");
        _vnode.Apply(put with { Content = put.Content with { ExpireAfterMs = 60_000 } });
        Deliver();

        Assert.True(_vnode.Ask(JobCommandKind.Replay, "a").IsOk);

        Assert.Equal(0, _vnode.Get("a")!.Content.ExpireAfterMs);
    }

    [Fact]
    public void A_full_database_refuses_a_replay()
    {
        Deliver();
        var full = new DatabaseTerms(0, 0, ErrorCode.DatabaseJobsFull);

        Assert.Equal(full.Refusal, _vnode.Apply(_vnode.AskOf(JobCommandKind.Replay, "a") with { Terms = full }).Code);
    }

    private void Deliver() =>
        _vnode.Apply(_vnode.OutcomeOf("a", _vnode.Claim("a"), OutcomeKind.Complete) with { KeepsDelivered = true });
}
