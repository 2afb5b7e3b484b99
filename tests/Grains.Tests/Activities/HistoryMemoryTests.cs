using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Tests.Delivery;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Tests.Activities;

/// <summary>The history of attempts stays within its memory, and never ends the node.</summary>
public sealed class HistoryMemoryTests
{
    private const long BytesMax = 1 << 20;

    private readonly ManualTime _time = new();
    private readonly RecentAttempts _node;

    public HistoryMemoryTests() => _node = new RecentAttempts(_time);

    [Fact]
    public void Routes_that_are_busy_all_week_stay_within_the_limit_and_each_loss_is_reported()
    {
        _node.Limit(BytesMax);

        RunWeek(databaseCount: 200);

        var histories = Enumerable.Range(0, 200).Select(database => Read(_node, database)).ToList();
        var totals = Enumerable.Range(0, 200).Select(database => Read(_node, database, route: null));
        Assert.InRange(_node.Bytes, BytesMax / 2, BytesMax);
        Assert.InRange(_node.Copy().Weeks.Sum(static week => week.Length), 1, BytesMax / 4);
        Assert.All(histories, history => Assert.True(history.HasLosses || history.Steps.Count == AttemptWeek.Hours));
        Assert.Contains(AttemptWeek.Hours, totals.Select(static history => history.Steps.Count));
    }

    [Fact]
    public void A_file_from_a_node_with_more_memory_is_cut_to_the_limit()
    {
        RunWeek(databaseCount: 200);
        var smaller = new RecentAttempts(_time);
        smaller.Limit(BytesMax);

        smaller.Restore(_node.Copy());

        var histories = Enumerable.Range(0, 200).Select(database => Read(smaller, database)).ToList();
        Assert.InRange(smaller.Bytes, BytesMax / 2, BytesMax);
        Assert.All(histories, history => Assert.True(history.HasLosses || history.Steps.Count == AttemptWeek.Hours));
    }

    [Fact]
    public void Routes_that_were_only_created_stay_within_the_limit()
    {
        _node.Limit(BytesMax);

        for (var database = 0; database < 10_000; database++)
        {
            _node.Note(RouteKey.Of($"{database}", "hook"), RouteEventKind.Changed, new CommandNumber(1));
        }

        Assert.InRange(_node.Bytes, 1, BytesMax);
    }

    [Fact]
    public void A_lack_of_memory_for_the_file_does_not_end_the_node()
    {
        var options = new NodeServiceOptions { Node = new NodeSettings { DataDirectory = "unused" } };
        var history = new HistoryLoop(_node, options, _time, NullLogger<HistoryLoop>.Instance)
        {
            Files = System.Reflection.DispatchProxy.Create<IFileSystem, FilesWithoutMemory>(),
        };
        _time.Advance(TimeSpan.FromDays(30));

        history.Load(new PlannedNode { Name = "a", Id = 1, Disk = 1 });
        history.Step(new RouteTable());

        Assert.True(Read(_node, database: 0).HasLosses);
        Assert.True(history.ErasureAgeMs > TimeSpan.FromDays(30).TotalMilliseconds);
    }

    private void RunWeek(int databaseCount)
    {
        var result = AttemptResult.Done(status: 200, durationMs: 20);
        for (var step = 0; step < 2 * AttemptWeek.Hours; step++)
        {
            _time.Advance(TimeSpan.FromMinutes(30));
            for (var database = 0; database < databaseCount; database++)
            {
                var name = $"{database}";
                _node.Add(RouteKey.Of(name, "hook"), JobKey.Of(name, "orders", "a"), result, latenessMs: 3);
            }
        }
    }

    private NodeHistory Read(RecentAttempts node, int database, string? route = "hook") => node.Read(
        new HistoryQuery($"{database}", route, HistoryRange.Week, _time.GetUtcNow().ToUnixTimeMilliseconds()));

    public class FilesWithoutMemory : System.Reflection.DispatchProxy
    {
        protected override object? Invoke(System.Reflection.MethodInfo? targetMethod, object?[]? args) =>
            throw new InsufficientMemoryException();
    }
}
