using System.Text;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>Compares lists, searches and counts across all vnodes with the tenant's records.</summary>
internal sealed class SearchSteps(Tenant tenant)
{
    private static readonly Counter Listed = Counter.Judged("front-list");
    private static readonly Counter Searched = Counter.Judged("front-search");
    private static readonly Counter Counted = Counter.Judged("front-count");

    /// <summary>An acknowledged change is there, and a refused one is not.</summary>
    public async Task ListAsync()
    {
        var jobs = await ReadAllAsync(tenant.Orders, JobStatus.Scheduled);
        Compare("front-list", jobs, tenant.Waiting.Keys);
        tenant.Cluster.World.Count(Listed);
    }

    public Task FindAsync() => FindAsync(tenant.DrawSelection(), node => node.Search(tenant.Database));

    public Task FindOnBusyNodesAsync()
    {
        var selector = new JobSelector { Collection = tenant.Orders.Collection, States = [JobStatus.Scheduled] };
        return FindAsync((selector, [.. tenant.Waiting.Keys]), node => node.BusySearch(tenant.Database));
    }

    private async Task FindAsync((JobSelector, List<string>) selection, Func<FrontGrains, ISearchGrain> grainOf)
    {
        var (selector, ids) = selection;
        var query = new PageQuery { Limit = 1 + tenant.Draws.Index(30) };
        var found = new List<Job>();
        do
        {
            if (await tenant.TryAsync(node => grainOf(node).FindAsync(selector, query)) is not { } page)
            {
                return;
            }

            found.AddRange(tenant.Expect(page).Jobs);
            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        var times = found.ConvertAll(static job => job.DueMs);
        tenant.Require(times.SequenceEqual(times.Order()), "front-search", "the jobs are not in the order of time");
        Compare("front-search", found, ids);
        tenant.Cluster.World.Count(Searched);
    }

    public async Task CountAsync()
    {
        var (selector, ids) = tenant.DrawSelection();
        if (await tenant.TryAsync(node => node.Search(tenant.Database).CountAsync(selector)) is not { } reply)
        {
            return;
        }

        var count = tenant.Expect(reply).States.GetValueOrDefault(JobStatus.Scheduled);
        var isRight = reply.IsExact ? count == ids.Count : count <= ids.Count;
        tenant.Require(isRight, "front-count", $"{count} of {ids.Count} jobs are counted");
        tenant.Cluster.World.Count(Counted);
    }

    public async Task<List<Job>> ReadAllAsync(CollectionName collection, JobStatus? state)
    {
        var query = new JobQuery { State = state, Limit = 5 + tenant.Draws.Index(60) };
        var jobs = new List<Job>();
        do
        {
            var page = tenant.Expect(await tenant.InsistAsync(node => node.Jobs(collection).ListAsync(query)));
            jobs.AddRange(page.Jobs);
            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        return jobs;
    }

    private void Compare(string rule, List<Job> jobs, IEnumerable<string> ids)
    {
        var shown = jobs.ConvertAll(job => Describe(job.Id, job.TriggerTimeMs, job.Meta, job.Tags?[Tenant.TagName]));
        var expected = ids.Select(id => tenant.Waiting[id])
            .Select(job => Describe(job.Id!, job.TriggerTimeMs!.Value, job.Meta, Tenant.TagOf(job))).ToList();
        var missing = expected.Except(shown).FirstOrDefault();
        var surplus = shown.Except(expected).FirstOrDefault();
        tenant.Require(
            shown.Count == expected.Count && missing is null,
            rule,
            $"{shown.Count} of {expected.Count} jobs are shown, without '{missing}', with '{surplus}'");
    }

    private static string Describe(string id, long triggerMs, ReadOnlyMemory<byte> meta, string? tag) =>
        $"{id} at {triggerMs} {Encoding.UTF8.GetString(meta.Span)} {tag}";
}
