using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Jobs;
using static TimeMachine.Core.Tests.Flow.SuccessorSteps;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>Searches and bulk operations, for a job whose successor has other tags.</summary>
public sealed class SuccessorSearchTests
{
    private readonly AVnode _vnode = new();

    private OperationRow Operation => _vnode.Machine.AllOperations.Last();

    [Theory]
    [InlineData("old", 1)]
    [InlineData("new", 1)]
    [InlineData("both", 1)]
    [InlineData("both new", 1)]
    [InlineData("old new", 0)]
    public void A_search_finds_the_job_once_by_the_tags_of_either_version(string tags, int count)
    {
        var claim = Begin();
        Assert.Equal((count, count), Find(tags));

        _vnode.Resolve("a", claim, OutcomeKind.Retry);

        Assert.Equal((count, count), Find(tags));
    }

    [Fact]
    public void No_entry_of_the_index_outlives_its_version()
    {
        _vnode.Resolve("a", Begin(), OutcomeKind.Retry);
        _vnode.Apply(Tagged(_vnode.DebounceOf("later", DayMs), "newer"));
        Assert.Equal(((0, 0), (1, 1)), (Find("new"), Find("newer")));

        _vnode.SendNext();

        Assert.Equal(((0, 0), (1, 1)), (Find("old"), Find("newer")));
    }

    [Theory]
    [InlineData(OutcomeKind.Retry)]
    [InlineData(OutcomeKind.Release)]
    public void A_successor_of_level_4_is_found_after_the_upgrade(OutcomeKind outcome)
    {
        _vnode.Level = Level4;
        var claim = Begin();
        _vnode.Level = FeatureLevel.Newest;
        Assert.Equal((1, 1), Find("new"));

        _vnode.Resolve("a", claim, outcome);

        Assert.Equal(("today", (1, 1)), (_vnode.MetaOf("a"), Find("new")));
    }

    [Theory]
    [InlineData(BulkAction.Cancel, "new", "today")]
    [InlineData(BulkAction.Cancel, "old", "tomorrow")]
    [InlineData(BulkAction.Cancel, "both", null)]
    [InlineData(BulkAction.Delete, "new", "today")]
    [InlineData(BulkAction.Delete, "old", "tomorrow")]
    [InlineData(BulkAction.Delete, "both", null)]
    public void A_removal_during_an_attempt_ends_the_versions_that_have_its_tag(
        BulkAction action, string tag, string? sent)
    {
        var claim = Begin();

        Start(action, tag);
        RunToEnd();
        _vnode.Resolve("a", claim, OutcomeKind.Retry);

        Assert.Equal((1, 0), (Operation.ChangedCount, Operation.SkippedCount));
        Assert.Equal(sent, _vnode.SendAll().SingleOrDefault());
    }

    [Fact]
    public void At_level_4_a_cancel_by_the_tag_of_the_successor_ends_neither_version()
    {
        _vnode.Level = Level4;
        var claim = Begin();

        Start(BulkAction.Cancel, "new");
        RunToEnd();
        _vnode.Resolve("a", claim, OutcomeKind.Complete);

        Assert.Equal(0, Operation.ChangedCount);
        Assert.Equal(["tomorrow"], _vnode.SendAll());
    }

    [Theory]
    [InlineData(BulkAction.Cancel, "new", "today")]
    [InlineData(BulkAction.Cancel, "old", "tomorrow")]
    [InlineData(BulkAction.Delete, "old", "tomorrow")]
    [InlineData(BulkAction.Delete, "both", null)]
    public void A_removal_between_attempts_ends_the_versions_that_have_its_tag(
        BulkAction action, string tag, string? sent)
    {
        _vnode.Resolve("a", Begin(), OutcomeKind.Retry);

        Start(action, tag);
        RunToEnd();

        Assert.Equal((1, 0), (Operation.ChangedCount, Operation.SkippedCount));
        Assert.Equal(sent, _vnode.SendAll().SingleOrDefault());
    }

    [Theory]
    [InlineData("new", 1, null)]
    [InlineData("old", 0, "tomorrow")]
    public void A_cancel_judges_a_successor_by_its_own_tags_if_it_replaces_the_job_meanwhile(
        string tag, int changedCount, string? sent)
    {
        var claim = Begin();
        Start(BulkAction.Cancel, tag);

        _vnode.Resolve("a", claim, OutcomeKind.Complete);
        RunToEnd();

        Assert.Equal((changedCount, 1 - changedCount), (Operation.ChangedCount, Operation.SkippedCount));
        Assert.Equal(sent, _vnode.SendAll().SingleOrDefault());
    }

    [Fact]
    public void A_cancel_ends_the_old_version_but_not_a_successor_that_was_written_after_its_start()
    {
        var claim = Begin();
        Start(BulkAction.Cancel, "both");

        _vnode.Apply(Tagged(_vnode.DebounceOf("later", DayMs), "both"));
        RunToEnd();

        Assert.Equal(JobState.Cancelled, _vnode.Resolve("a", claim, OutcomeKind.Retry).State);
        Assert.Equal(["later"], _vnode.SendAll());
    }

    [Fact]
    public void A_cancel_follows_a_successor_that_a_client_moves_meanwhile()
    {
        _vnode.Resolve("a", Begin(), OutcomeKind.Retry);
        Start(BulkAction.Cancel, "both");

        Assert.True(_vnode.Apply(_vnode.AskOf(JobCommandKind.Move, "a", 2 * DayMs)).IsSuccessor);
        RunToEnd();

        Assert.Empty(_vnode.SendAll());
    }

    [Theory]
    [InlineData(BulkAction.Move, "new", 5_000, DayMs + 60_000)]
    [InlineData(BulkAction.Move, "old", 5_000, DayMs)]
    [InlineData(BulkAction.Run, "new", 5_000, DayMs)]
    [InlineData(BulkAction.Run, "old", 0, DayMs)]
    public void A_move_or_run_changes_no_version_without_its_tag(
        BulkAction action, string tag, long dueMs, long successorMs)
    {
        _vnode.Resolve("a", Begin(), OutcomeKind.Retry);

        Start(action, tag);
        RunToEnd();

        var job = _vnode.Get("a")!;
        Assert.Equal((dueMs, successorMs), (job.Due - _vnode.Now, job.Successor?.TriggerTime - _vnode.Now ?? 0));
    }

    private static JobTags TagsOf(string names) =>
        JobTags.Of(names.Split(' ').Select(static name => KeyValuePair.Create(name, "1")));

    private static JobFilter FilterOf(string tags) => new() { Database = "shop", Tags = TagsOf(tags) };

    private static WriteJob Tagged(WriteJob write, string tags) =>
        write with { Content = write.Content with { Tags = TagsOf(tags) } };

    private CommandNumber Begin()
    {
        _vnode.Apply(Tagged(_vnode.CreateOf("a", meta: "today"), "old both"));
        var claim = _vnode.Claim("a");
        _vnode.Apply(Tagged(_vnode.DebounceOf("tomorrow", DayMs), "new both"));
        return claim;
    }

    /// <summary>Returns the number of jobs that a search lists, and the number that a count gives.</summary>
    private (int Listed, int Counted) Find(string tags)
    {
        return (Ask(QueryKind.Jobs).Jobs.Count, (int)Ask(QueryKind.Count).Counts.Sum());

        QueryResult Ask(QueryKind kind) =>
            _vnode.Machine.Query(new VNodeQuery(kind, FilterOf(tags)) { Limit = 10 }).Last()!;
    }

    private void Start(BulkAction action, string tag) => _vnode.Apply(new PutOperation
    {
        Time = _vnode.Now,
        Spec = new OperationSpec { Id = 1, Action = action, Filter = FilterOf(tag), ByMs = 60_000 },
    });

    private void RunToEnd()
    {
        var planner = _vnode.Machine.PlannerOf(Operation);
        while (Operation.NeedsSteps)
        {
            if (planner.Plan(Operation, static _ => true) is { } step)
            {
                _vnode.Apply(step with { Time = _vnode.Now });
            }
        }
    }
}
