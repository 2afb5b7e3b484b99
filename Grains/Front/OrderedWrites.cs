using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Writes the blocks of a backup's page that has jobs of lanes.</summary>
internal static class OrderedWrites
{
    /// <summary>Sends each call after the one before it has succeeded. A lane's job may begin as soon as it is written,
    /// so the jobs that precede it must be there.</summary>
    /// <returns>The answers, up to the first error.</returns>
    public static async Task<JobAnswer[]> AskInTurnAsync(this IVNodes vnodes, IReadOnlyList<KeyedCall> calls)
    {
        var answers = new List<JobAnswer>(calls.Count);
        foreach (var call in calls)
        {
            answers.AddRange(await vnodes.AskAllAsync([call]));
            if (!answers[^1].IsOk)
            {
                break;
            }
        }

        return [.. answers];
    }
}
