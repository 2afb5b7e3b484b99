namespace TimeMachine.Client;

/// <summary>Searches the jobs of one type: first in its own collection, and then in that of its shared lanes.</summary>
internal sealed class TypeSearches(TimeMachineClient client, JobType type)
{
    public IAsyncEnumerable<Job> FindAsync(JobSearch? filter, CancellationToken token)
    {
        var own = client.SearchAsync(Own(filter), null, token);
        return Shared(filter) is { } shared ? own.Concat(client.SearchAsync(shared, null, token)) : own;
    }

    public async Task<JobCount> CountAsync(JobSearch? filter, CancellationToken token)
    {
        var own = await client.CountAsync(Own(filter), null, token).ConfigureAwait(false);
        if (Shared(filter) is not { } shared)
        {
            return own;
        }

        var other = await client.CountAsync(shared, null, token).ConfigureAwait(false);
        var states = own.States.Concat(other.States).GroupBy(static count => count.Key, static count => count.Value)
            .ToDictionary(static state => state.Key, static state => state.Sum());
        return new JobCount(own.Total + other.Total, states, own.IsExact && other.IsExact);
    }

    public async Task<BulkProgress> CancelAsync(string tag, string value, CancellationToken token)
    {
        var total = await client.CancelAllAsync(tag, value, type.Collection, null, token).ConfigureAwait(false);
        foreach (var former in type.FormerCollections)
        {
            total = Sum(total, await client.CancelAllAsync(tag, value, former, null, token).ConfigureAwait(false));
        }

        if (Shared(JobSearch.ByTag(tag, value)) is not { } shared)
        {
            return total;
        }

        var inLanes = await client.Operations().RunAsync(new(BulkAction.Cancel, shared), token).ConfigureAwait(false);
        return Sum(total, inLanes);
    }

    private static BulkProgress Sum(BulkProgress earlier, BulkProgress last) => last with
    {
        Expected = earlier.Expected + last.Expected,
        Changed = earlier.Changed + last.Changed,
        Skipped = earlier.Skipped + last.Skipped,
        Warning = earlier.Warning ?? last.Warning,
    };

    private JobSearch Own(JobSearch? filter) => (filter ?? new()) with { Collection = type.Collection };

    private JobSearch? Shared(JobSearch? filter) => type.Shared?.Select(filter ?? new());
}
