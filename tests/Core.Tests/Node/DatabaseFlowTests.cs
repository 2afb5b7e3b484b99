using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The limits of a database hold on all nodes, without a restart.</summary>
public sealed class DatabaseFlowTests
{
    private readonly NodeWorld _world = new();
    private ulong _requests = 100;

    public DatabaseFlowTests() => _world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(1)));

    [Fact]
    public void A_change_of_limits_is_answered_when_every_node_works_by_it()
    {
        Set(new Database { Name = "shop", ClaimsMax = 7 });

        Assert.All(_world.Nodes, node => Assert.Equal(7, node.Core.Routes.Databases.Of("shop").ClaimsMax));
    }

    [Fact]
    public void A_database_takes_no_more_jobs_than_its_limit_on_all_nodes_together()
    {
        Set(new Database { Name = "shop", JobsMax = 4 });

        var answers = Enumerable.Range(0, 12).Select(i => Create(i % 2, $"job-{i}").Code).ToList();

        Assert.Equal(4, answers.Count(code => code == ErrorCode.None));
        Assert.Equal(ErrorCode.DatabaseJobsFull, answers[^1]);
        Assert.Equal(ErrorCode.DatabaseJobsFull, answers[^2]);
    }

    [Fact]
    public void One_burst_does_not_pass_the_limit_of_its_node()
    {
        Set(new Database { Name = "shop", JobsMax = 4 });

        var tokens = Enumerable.Range(0, 100).Select(i => _world.Create(_world.Nodes[0], 0, $"job-{i}")).ToList();

        Assert.Equal(4, tokens.Count(token => _world.Answer(token).IsOk));
    }

    [Fact]
    public void A_raised_limit_and_a_job_that_ended_make_room()
    {
        Set(new Database { Name = "shop", JobsMax = 1 });
        Create(0, "a");
        Assert.Equal(ErrorCode.DatabaseJobsFull, Create(1, "b").Code);

        Set(new Database { Name = "shop", JobsMax = 2 });
        Assert.True(Create(1, "b").IsOk);
        Assert.Equal(ErrorCode.DatabaseJobsFull, Create(1, "c").Code);
        _world.Answer(_world.Cancel(_world.Nodes[0], 0, "a"));
        _world.Run(2_000);

        Assert.True(Create(1, "c").IsOk);
    }

    [Fact]
    public void Stored_bytes_are_bounded_too()
    {
        Set(new Database { Name = "shop", JobBytesMax = 1 });
        Create(0, "a");

        Assert.Equal(ErrorCode.DatabaseBytesFull, Create(0, "b").Code);
    }

    [Fact]
    public void Commands_that_may_end_a_job_carry_the_retention_of_its_database()
    {
        const long hourMs = 3_600_000;
        Set(new Database { Name = "shop", FinishedRetentionMs = hourMs, DeadRetentionMs = 10 * 24 * hourMs });
        var trigger = _world.Nodes[0].Core.Trigger;
        var command = new GiveUpJob { Key = JobKey.Of("shop", "carts", "a"), Time = new UnixMs(hourMs) };
        var other = JobKey.Of("other", "c", "a");

        Assert.Equal(new DatabaseTerms(-23 * hourMs, 3 * 24 * hourMs), trigger.WithRetention(command).Terms);
        Assert.Equal(
            new DatabaseTerms(0, DatabaseTerms.Endless - command.Time),
            trigger.WithRetention(command with { Key = other }).Terms);
        Assert.Equal(default, trigger.WithRetention(new CancelJob { Key = other }).Terms);
    }

    private void Set(Database database)
    {
        var answer = _world.Answer(_world.Ask(_world.Leader!, new PutDatabase
        {
            Database = database,
            RequestId = new RequestId(++_requests),
        }));
        Assert.True(answer.IsOk);
    }

    /// <summary>Creates a job, and gives the other nodes the time to hear of it.</summary>
    private JobAnswer Create(int node, string id)
    {
        var answer = _world.Answer(_world.Create(_world.Nodes[node], node, id));
        _world.Run(5);
        return answer;
    }
}
