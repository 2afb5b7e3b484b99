using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Hosting;

/// <content>Samples the node's readiness, metrics and keys.</content>
public sealed partial class NodeHost
{
    /// <summary>Takes a sample, and resets the counts of undelivered jobs.</summary>
    /// <param name="troubled">The routes that have failed before.</param>
    /// <param name="databases">The databases with separate metrics: each name as text and in UTF-8.</param>
    internal Task<NodeSample> SampleAsync(
        IReadOnlyList<RouteKey> troubled, IReadOnlyList<KeyValuePair<string, byte[]>> databases) =>
        AskLoopAsync(loop => SampleOf(loop, troubled, databases));

    /// <summary>Samples a node without troubled routes in the turns that it runs anyway, and returns the first sample
    /// that is needed. The functions run on the node's thread, so they must not block.</summary>
    /// <param name="databases">As for <see cref="SampleAsync"/>.</param>
    /// <param name="isDue">Called with the number of turns so far, whenever the thread has woken. Returns whether to
    /// take a sample.</param>
    /// <param name="isNeeded">Called with each sample.</param>
    internal async Task<NodeSample> WaitForSampleAsync(
        IReadOnlyList<KeyValuePair<string, byte[]>> databases,
        Func<long, bool> isDue,
        Func<NodeSample, bool> isNeeded) =>
        (await AskLoopAsync(
            loop => isDue(_turnCount) ? SampleOf(loop, troubled: [], databases) : null,
            until: sample => sample is not null && isNeeded(sample)))!;

    /// <inheritdoc cref="OwnReadiness.VotingGroupsOf"/>
    internal Task<(HashSet<GroupId> Voting, MonoMs Now)> ReadVotingAsync() =>
        AskLoopAsync(static loop => (OwnReadiness.VotingGroupsOf(loop), loop.Now));

    private NodeSample SampleOf(
        NodeLoop loop, IReadOnlyList<RouteKey> troubled, IReadOnlyList<KeyValuePair<string, byte[]>> databases)
    {
        // This is earlier than the sample, which only shortens the time for which the keys are trusted.
        var sampledAt = _time.GetTimestamp();
        return new NodeSample
        {
            NotReady = OwnReadiness.ReasonOf(loop),
            Figures = FiguresOf(loop, troubled, databases),
            Keys = KeyCopy.Of(loop, sampledAt),
            RouteRevision = loop.Core.Routes.Revision,
            WallOffsetMs = loop.Core.Clock.Wall(default).Value,
        };
    }

    private static NodeFigures FiguresOf(
        NodeLoop loop, IReadOnlyList<RouteKey> troubled, IReadOnlyList<KeyValuePair<string, byte[]>> databases)
    {
        var core = loop.Core;
        var trigger = core.Trigger;
        var late = trigger.FindLate();
        var undelivered = core.Tally.TakeUndelivered();
        return new NodeFigures
        {
            Level = core.Engine.Level.Value,
            LevelMissing = core.Engine.LevelMissing.Value,
            Values = [.. NodeInstrument.All.Select(instrument => instrument.Read(loop))],
            Memory = core.Memory,
            Late = late,
            Skipped = core.Tally.CopySkipped(),
            ScheduleEvents = core.Tally.TakeNotable(),
            Held = late.Held,
            AllHeld = late.HeldRoutes == 0 ? [] : trigger.ListHeld(),
            Pending = PendingOf(core, databases),
            Leases = [.. trigger.LeasesByRoute],
            Undelivered = undelivered,
            AcceptedSentAt = troubled.Concat(undelivered.Keys).Concat(late.Held.Select(held => held.Route))
                .Distinct().Where(route => core.Routes.TryGet(route, out _))
                .ToDictionary(static route => route, trigger.AcceptedSentAt),
        };
    }

    /// <summary>Counts the unfinished jobs of each database with separate metrics, and of all others
    /// together.</summary>
    private static List<KeyValuePair<string, long>> PendingOf(
        NodeCore core, IReadOnlyList<KeyValuePair<string, byte[]>> databases)
    {
        var pending = databases.Select(
            database => KeyValuePair.Create(database.Key, core.UnfinishedOf(database.Value))).ToList();
        var rest = core.UnfinishedCount - pending.Sum(static database => database.Value);
        return rest == 0 ? pending : [.. pending, new(NodeFigures.Other, rest)];
    }
}
