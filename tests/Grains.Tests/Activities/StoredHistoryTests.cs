using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Activities;

public sealed class StoredHistoryTests
{
    private const string WithoutDurations = """
        IOggAAVB4gIgICAAAyHoAIT8eQEBAQXBAeDgISAAEQEBAAEAAQABAAEAAQABAAXgAR3g4CHgIeAh4CHgQQlzaG9wwQEhIAANIWGwvi0AISAA
        EQEBAAEAAQABAAEAAQABAAXgAR3g4CABAcEB4CABAcEB4CABAcEB4CABAcEB4CABAcEB4OBh4HLJASEgAAMh6GDgcskBAQEBBcEB4OAhIAAR
        AQEAAQABAAEAAQABAAEABeABHeDg4GHgcskBAQHgQMoDICAgAAMh6ACE/HkBAQEFwQHg4CEgABEBAQABAAEAAQABAAEAAQAF4AEd4OAhAAMh
        6AAgAOpFZ9EBog9BDXN0YXR1c0EFbm9BDW9yZGVyc0EDYeDgIeAh4CEAAyHoACAA6kVn0QEVAQHg4EEJc2hvcEEJaG9vayEgAA0hYbC+LQAh
        IAARAQEAAQABAAEAAQABAAEABeABHeDgIAEBwQHgIAEBwQHgIAEBwQHgIAEBwQHgIAEBwQHg4GHgcskBISAAAyHoYOByyQEBAQEFwQHg4CEg
        ABEBAQABAAEAAQABAAEAAQAF4AEd4ODgYeByyQEBAeDgAQEBAQEB4A==
        """;

    private const string WithDurations = """
        IOggAAVBhgQgICAAAyHoAIT8eQEBAQXBAcEB4OAhIAARAQEAAQABAAEAAQABAAEABeABHeAhIAANAQEAAQABAAEAAQAF4AEV4OAh4CHgIeAh
        4EEJc2hvcMEBISAADSFhsL4tACEgABEBAQABAAEAAQABAAEAAQAF4AEd4OAgAQHBAeAgAQHBAeAgAQHBAeAgAQHBAeAgAQHBAeDgYeByyQEh
        IAADIehg4HLJAQEBAQXBAcEB4OAhIAARAQEAAQABAAEAAQABAAEABeABHeAhIAANAQEAAQABAAEAAQAF4AEV4OAhAA0hYbC+LQAhIAANAQEA
        AQABAAEAAQAF4AEV4OAgAQHBAeAgAQHBAeAgAQHBAeAgAQHBAeAgAQHBAeDg4GHgcskBAQHgQG4FICAgAAMh6ACE/HkBAQEFwQHBAeDgISAA
        EQEBAAEAAQABAAEAAQABAAXgAR3gISAADQEBAAEAAQABAAEABeABFeDgIQADIegAIADqRWfRAaIPQQ1zdGF0dXNBBW5vQQ1vcmRlcnNBA2Hg
        4CHgIeAhAAMh6AAgAOpFZ9EBFQEB4OBBCXNob3BBCWhvb2shIAANIWGwvi0AISAAEQEBAAEAAQABAAEAAQABAAXgAR3g4CABAcEB4CABAcEB
        4CABAcEB4CABAcEB4CABAcEB4OBh4HLJASEgAAMh6GDgcskBAQEBBcEBwQHg4CEgABEBAQABAAEAAQABAAEAAQAF4AEd4CEgAA0BAQABAAEA
        AQABAAXgARXg4CEADSFhsL4tACEgAA0BAQABAAEAAQABAAXgARXg4CABAcEB4CABAcEB4CABAcEB4CABAcEB4CABAcEB4ODgYeByyQEBAeDg
        AQEBAcEB4A==
        """;

    private static readonly RouteKey Hook = RouteKey.Of("shop", "hook");

    private readonly ManualTime _time = new();
    private readonly RecentAttempts _node;
    private readonly RecentAttempts _other;

    public StoredHistoryTests() => (_node, _other) = (new(_time, recordsMax: 8), new(_time));

    [Theory]
    [InlineData(null, 5)]
    [InlineData(nameof(WithoutDurations), 1)]
    [InlineData(nameof(WithDurations), 5)]
    public void A_stored_history_continues_in_the_next_process(string? golden, long longestMs)
    {
        Fail(_node, Hook, latenessMs: 7, durationMs: 5);
        _node.Note(Hook, RouteEventKind.Held);
        var bytes = golden is null
            ? _node.Copy().Encode()
            : Convert.FromBase64String(golden == nameof(WithDurations) ? WithDurations : WithoutDurations);

        _other.Restore(StoredHistory.Decode(bytes));
        Fail(_other, Hook, latenessMs: 1);

        var history = Read(Hook, _other);
        var hour = _other.Read("shop", AttemptHour.MinuteOf(history.NowMs)).Routes["hook"];
        Assert.Equal((2, new Lateness(1, 7, 7)), (history.Points[^1].FailedCount, history.Points[^1].Lateness));
        Assert.Equal((2, new Lateness(1, 7, 7)), (hour.FailedCount, hour.Lateness.ToLateness()));
        Assert.Equal(new AttemptDuration(1, longestMs, longestMs), history.Points[^1].Duration);
        Assert.Equal(new AttemptDuration(1, longestMs, longestMs), hour.Durations?.ToDuration());
        Assert.Equal(["no", "no"], history.Attempts.Select(attempt => attempt.Message));
        Assert.Equal([RouteEventKind.Released, RouteEventKind.Held], history.Changes.Select(change => change.Kind));
    }

    [Fact]
    public void The_file_stops_growing_after_a_week()
    {
        var sizes = Enumerable.Range(0, 3 * AttemptWeek.Hours).Select(hour =>
        {
            _time.Advance(TimeSpan.FromHours(1));
            Fail(_node, Hook);
            Fail(_node, RouteKey.Of("other", $"{hour:000}"));
            _node.Note(Hook, RouteEventKind.Changed, new CommandNumber(1));
            return _node.Copy().Weeks.Sum(week => week.Length);
        }).ToList();

        Assert.Equal(sizes[AttemptWeek.Hours], sizes[^1]);
        Assert.Equal(AttemptWeek.Hours, Read(Hook, _node).Points.Sum(point => point.FailedCount));
        Assert.Equal((true, false), (Read(Hook, _node).IsComplete, Read(RouteKey.Of("other", "a"), _node).IsComplete));
    }

    [Fact]
    public void The_nodes_together_show_a_change_once_and_a_hold_until_the_last_one_ends_it()
    {
        var startMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var kind in new[] { RouteEventKind.Paused, RouteEventKind.Held, RouteEventKind.Released })
        {
            foreach (var node in new[] { _node, _other })
            {
                node.Note(Hook, kind, new CommandNumber(kind == RouteEventKind.Paused ? 5 : 0));
                _time.Advance(TimeSpan.FromMilliseconds(1));
            }
        }

        var history = Read(Hook, _other, null, _node);

        Assert.Equal([5, 2, 0], history.Changes.Select(change => change.AtMs - startMs));
        Assert.False(history.IsComplete);
    }

    [Fact]
    public void A_node_of_an_older_version_adds_its_attempts_without_their_durations()
    {
        var old = StoredHistory.Decode(Convert.FromBase64String(WithoutDurations));
        _other.Restore(old);
        Fail(_node, Hook, durationMs: 5);
        var sum = new AttemptSum();

        sum.Add(_node.Read("shop", AttemptHour.MinuteOf(Read(Hook).NowMs)).Routes["hook"]);
        sum.Add(new AttemptSum { FailedCount = 1 });

        var point = Read(Hook, _node, _other).Points[^1];
        Assert.Equal((2, new AttemptDuration(5, 5, 5)), (point.FailedCount, point.Duration));
        Assert.Equal((2, new AttemptDuration(5, 5, 5)), (sum.FailedCount, sum.Durations?.ToDuration()));
    }

    private static void Fail(RecentAttempts node, RouteKey route, long latenessMs = 0, int durationMs = 1) => node.Add(
        route,
        JobKey.Of(route.Database, "orders", "a"),
        AttemptResult.Refused(AttemptVerdict.Retry, 500, durationMs) with { Message = "no" },
        latenessMs);

    private HistoryReply Read(RouteKey route, params RecentAttempts?[] nodes)
    {
        var nowMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        var query = new HistoryQuery(route.Database, route.Id, HistoryRange.Week, nowMs);
        return NodeHistory.Merge(query, [.. nodes.Select(node => node?.Read(query))]);
    }
}
