using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Router;

public sealed class JobBatchTests
{
    private static readonly MonoMs End = new(1_000);
    private readonly List<JobAnswer> _answers = [];

    [Fact]
    public void Requests_for_the_same_job_are_sent_one_after_another()
    {
        var batch = ABatch("a", "b", "a", "a");

        Assert.Equal([0, 1], batch.Firsts);
        Assert.Equal(2, batch.OnResult(0, default));
        Assert.Equal(3, batch.OnResult(2, new JobAnswer(ErrorCode.JobExists)));
        Assert.Null(batch.OnResult(3, default));
        Assert.Empty(_answers);
    }

    [Fact]
    public void The_jobs_of_a_lane_with_one_place_are_sent_in_their_order()
    {
        JobRequest[] requests = [In("{a}1", 1), In("{b}1", 2), In("{a}2", 1), In("{b}2", 2), ACreate("{a}1")];

        var batch = new JobBatch(requests, vnodeCount: 1) { OnDone = _answers.AddRange };

        Assert.Equal([0, 1, 3], batch.Firsts);
        Assert.Equal(0, batch.OnResult(0, new JobAnswer(ErrorCode.Unavailable)));
        Assert.Equal(2, batch.OnResult(0, default));
        Assert.Equal(4, batch.OnResult(2, default));

        static JobRequest In(string id, int places) =>
            ACreate(id) with { Content = JobContent.None with { Lane = new(places) } };
    }

    [Theory]
    [InlineData(ErrorCode.OutcomeUnknown, ErrorCode.None, ErrorCode.None)]
    [InlineData(ErrorCode.OutcomeUnknown, ErrorCode.StorageFull, ErrorCode.OutcomeUnknown)]
    [InlineData(ErrorCode.Unavailable, ErrorCode.StorageFull, ErrorCode.StorageFull)]
    public void A_refusal_counts_only_if_no_earlier_round_may_take_effect(
        ErrorCode first, ErrorCode second, ErrorCode answer)
    {
        var batch = ABatch("a");

        Assert.Equal(0, batch.OnResult(0, new JobAnswer(first)));
        Assert.Null(batch.OnResult(0, new JobAnswer(second)));

        Assert.Equal(answer, Assert.Single(_answers).Code);
    }

    [Fact]
    public void A_vnode_that_does_not_answer_three_rounds_gets_no_more_requests()
    {
        var batch = ABatch("a", "b");
        var maySend = new List<bool>();

        for (var round = 0; round < 3; round++)
        {
            batch.OnResult(0, new JobAnswer(ErrorCode.Unavailable));
            maySend.Add(batch.MaySend(new VNodeId(0), End - 1));
        }

        Assert.Equal([true, true, false], maySend);
    }

    [Fact]
    public void The_creates_of_a_lane_travel_in_blocks_that_continue_after_the_last_answer()
    {
        var batch = ALane(300, FeatureLevel.JobBlocks);

        var first = (CreateJobBlock)batch.CallOf(0, End - 1);
        var next = batch.OnResult(0, Answers(new JobAnswer[200]));
        var rest = (CreateJobBlock)batch.CallOf(next!.Value, End - 1);

        Assert.Equal((256, 100, "{a}200"), (first.Jobs.Length, rest.Jobs.Length, rest.Key.Id));
        Assert.Null(batch.OnResult(200, Answers(new JobAnswer[100])));
        Assert.Equal(300, _answers.Count);
    }

    [Fact]
    public void A_block_fits_a_log_entry_and_needs_its_level()
    {
        var large = ALane(9, FeatureLevel.JobBlocks, metaBytes: 20_000).CallOf(0, End - 1);

        Assert.Equal(3, Assert.IsType<CreateJobBlock>(large).Jobs.Length);
        Assert.IsType<JobRequest>(ALane(9, FeatureLevel.JobBlocks, metaBytes: 70_000).CallOf(0, End - 1));
        Assert.IsType<JobRequest>(ALane(9, FeatureLevel.Floor).CallOf(0, End - 1));
    }

    [Theory]
    [InlineData(false, ErrorCode.StorageFull)]
    [InlineData(true, ErrorCode.OutcomeUnknown)]
    public void No_job_of_a_block_is_refused_while_a_try_of_it_is_open(bool hasOpenTries, ErrorCode code)
    {
        var batch = ALane(3, FeatureLevel.JobBlocks);
        var full = new JobAnswer(ErrorCode.StorageFull);

        batch.CallOf(0, End - 1);
        batch.OnResult(0, Answers(default, full), hasOpenTries);
        batch.CallOf(2, End - 1);
        batch.OnResult(2, full);

        Assert.Equal([ErrorCode.None, code, code], _answers.Select(answer => answer.Code));
    }

    private static JobAnswer Answers(params JobAnswer[] answers) =>
        new(ErrorCode.None) { Body = new BlockAnswers([.. answers]) };

    private JobBatch ALane(int count, FeatureLevel level, int metaBytes = 0)
    {
        var content = JobContent.None with { Lane = new(1), Meta = new byte[metaBytes] };
        var requests = Enumerable.Range(0, count)
            .Select(i => ACreate($"{{a}}{i}") with { Content = content, RequestId = RequestId.Drawn(1, (ulong)i + 1) });
        return new([.. requests], vnodeCount: 1) { Level = level, End = End, OnDone = _answers.AddRange };
    }

    private JobBatch ABatch(params string[] ids) =>
        new(Array.ConvertAll(ids, ACreate), vnodeCount: 1) { Id = 1, End = End, OnDone = _answers.AddRange };

    private static JobRequest ACreate(string id) =>
        new() { Kind = JobRequestKind.Create, Key = JobKey.Of("shop", "orders", id) };
}
