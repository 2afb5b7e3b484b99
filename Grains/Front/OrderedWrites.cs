using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Writes the blocks of a backup's page that has jobs of lanes.</summary>
internal static class OrderedWrites
{
    /// <summary>Sends the calls for each vnode and database one after the other. A lane's job may begin as soon as it
    /// is written, so the jobs that precede it must be there.</summary>
    /// <returns>The answers, in the order of the calls. After a round with an error, the remaining calls are not sent,
    /// and get that error.</returns>
    public static async Task<JobAnswer[]> AskInTurnAsync(this IVNodes vnodes, IReadOnlyList<KeyedCall> calls)
    {
        var rounds = Enumerable.Range(0, calls.Count)
            .GroupBy(at => (ShardMap.VNodeOf(calls[at].Key, vnodes.Count), calls[at].Key.Database))
            .SelectMany(static place => place.Index())
            .GroupBy(static each => each.Index, static each => each.Item);
        var answers = new JobAnswer[calls.Count];
        JobAnswer? failure = null;
        foreach (var round in rounds)
        {
            var got = failure is { } unsent
                ? [.. round.Select(_ => unsent)]
                : await vnodes.AskAllAsync([.. round.Select(at => calls[at])]);
            foreach (var (at, answer) in round.Zip(got))
            {
                answers[at] = answer;
                failure ??= answer.IsOk ? null : answer with { RestoredCount = 0, UnfinishedCount = 0 };
            }
        }

        return answers;
    }
}
