using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A leader creates the first jobs of a block in one log entry.</summary>
public sealed class JobBlockTests
{
    private const ulong Token = 5_000_000;
    private static readonly RouteKey Other = RouteKey.Of("shop", "other");
    private readonly LimitedWorld _limited = new();

    private NodeWorld World => _limited.World;

    [Fact]
    public void A_block_takes_one_entry_and_its_repeat_gets_the_same_answers()
    {
        Assert.True(World.Answer(World.Ask(World.Leader!, NodeWorld.Put(2, Other))).IsOk);
        World.RunUntil(() => World.Nodes[0].Core.Routes.TryGet(Other, out _));
        var block = BlockOf(Enumerable.Range(0, 200).Select(i => AJob(i, i % 2 == 0 ? NodeWorld.Mail : Other)));

        var first = Ask(block);
        var repeat = Ask(block);

        Assert.Equal(200, first.Count(answer => answer.IsNew));
        Assert.Single(first.DistinctBy(answer => answer.Offset));
        Assert.Equal(first.OrderBy(answer => answer.Version.Value), first);
        Assert.Equal(first, repeat);
    }

    [Fact]
    public void A_block_ends_before_a_job_whose_route_is_unknown()
    {
        var answers = Ask(BlockOf([AJob(0), AJob(1), AJob(2, Other), AJob(3)]));

        Assert.Equal((2, 2), (answers.Count, _limited.Use.Jobs));
        Assert.Equal(ErrorCode.RouteNotFound, _limited.Ask(0, BlockOf([AJob(2, Other), AJob(3)])).Code);
    }

    [Fact]
    public void A_block_ends_with_its_entry()
    {
        var answers = Ask(BlockOf(Enumerable.Range(0, 5).Select(i => AJob(i, metaBytes: 20_000))));

        Assert.Equal((3, 3), (answers.Count, _limited.Use.Jobs));
    }

    [Fact]
    public void A_block_stays_within_the_limit_of_its_database()
    {
        _limited.Limit(jobsMax: 10);
        var codes = new List<ErrorCode>();

        while (codes.Count < 12)
        {
            var rest = Enumerable.Range(codes.Count, 12 - codes.Count).Select(i => AJob(i));
            codes.AddRange(Ask(BlockOf(rest)).Select(answer => answer.Code));
        }

        Assert.Equal(Enumerable.Range(0, 12).Select(i => i < 10 ? ErrorCode.None : ErrorCode.DatabaseJobsFull), codes);
    }

    [Fact]
    public void A_block_that_its_leader_has_lost_is_created_in_order_by_the_next()
    {
        var group = NodeWorld.VNode(3);
        var old = World.AddReplicated(3);
        var block = BlockOf(Enumerable.Range(0, 20).Select(i => AJob(i)));
        World.Run(100);
        World.IsLost = message => message.From == old.Id || message.To == old.Id;
        old.Core.Call(Token, group, block, World.Now, old.Output);
        World.RunUntil(() => World.Nodes.Exists(node => node != old && node.Leads(group)));
        World.IsLost = _ => false;
        var lost = World.Answer(Token);

        var next = World.Nodes.Single(node => node.Leads(group));
        next.Core.Call(Token + 1, group, block, World.Now, next.Output);

        var answers = World.Answer(Token + 1).BodyOf(block)!.Answers;
        Assert.Equal(ErrorCode.ProposalLost, lost.Code);
        Assert.Equal(20, answers.Count(answer => answer.IsNew));
        Assert.Equal(answers.OrderBy(answer => answer.Version.Value), answers);
    }

    private static JobRequest AJob(int number, RouteKey? route = null, int metaBytes = 0) => new()
    {
        Kind = JobRequestKind.Create,
        Key = LimitedWorld.Key($"{{lane}}{number}"),
        RequestId = RequestId.Drawn(process: 2, (ulong)number + 1),
        DelayMs = 3_600_000,
        Content = new JobContent { Route = route ?? NodeWorld.Mail, Meta = new byte[metaBytes], Lane = new(1) },
    };

    private static CreateJobBlock BlockOf(IEnumerable<JobRequest> jobs) =>
        new() { Key = LimitedWorld.Key("lane"), Jobs = [.. jobs] };

    private List<JobAnswer> Ask(CreateJobBlock block) => [.. _limited.Ask(0, block).BodyOf(block)!.Answers];
}
