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
    /// <returns>The answers, up to the first round with an error.</returns>
    public static async Task<JobAnswer[]> AskInTurnAsync(this IVNodes vnodes, IReadOnlyList<KeyedCall> calls)
    {
        var rounds = calls.GroupBy(call => (ShardMap.VNodeOf(call.Key, vnodes.Count), call.Key.Database))
            .SelectMany(static place => place.Index())
            .GroupBy(static each => each.Index, static each => each.Item);
        var answers = new List<JobAnswer>(calls.Count);
        foreach (var round in rounds)
        {
            answers.AddRange(await vnodes.AskAllAsync([.. round]));
            if (answers.Exists(static answer => !answer.IsOk))
            {
                break;
            }
        }

        return [.. answers];
    }
}
