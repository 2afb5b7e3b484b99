using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Node;

/// <summary>Removes the fields of a <see cref="JobView"/> that an older node cannot read.</summary>
internal static class OlderViews
{
    public static JobAnswer AtLevel(in JobAnswer answer, FeatureLevel level)
    {
        if (level >= FeatureLevel.AttemptStarts)
        {
            return answer;
        }

        return answer.Body switch
        {
            JobView job => answer with { Body = AtLevel(job, level) },
            ListPage<JobView> page => answer with { Body = page with { Items = AtLevel(page.Items, level) } },
            QueryResult result => answer with { Body = result with { Jobs = AtLevel(result.Jobs, level) } },
            _ => answer,
        };
    }

    private static List<JobView> AtLevel(IReadOnlyList<JobView> jobs, FeatureLevel level) =>
        new List<JobView>(jobs).ConvertAll(job => AtLevel(job, level));

    private static JobView AtLevel(JobView job, FeatureLevel level) => job with
    {
        StartedAt = default,
        Salt = level >= FeatureLevel.History ? job.Salt : null,
    };
}
