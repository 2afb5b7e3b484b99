using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Search;

/// <summary>A vnode whose jobs change at random, with slow and obvious answers to queries. Its largest collection is
/// too large to be read by id, and its other collections are small.</summary>
internal sealed class MixedJobs
{
    private const int JobCount = 900;
    private const long HourMs = 3_600_000;
    private static readonly string[] Routes = ["mail", "mailer", "sms"];
    private readonly List<JobKey> _keys;
    private SplitMix64 _draws;

    public MixedJobs(ulong seed)
    {
        _draws = new SplitMix64(seed);
        _keys = [.. Enumerable.Range(0, JobCount).Select(static number => JobKey.Of(
            number % 15 == 0 ? "sho" : number % 15 == 1 ? "shop2" : "shop",
            number % 7 == 0 ? $"cart{number % 5}" : "cart",
            $"job-{number}"))];
        _keys.Chunk(100).ToList().ForEach(keys => Vnode.ApplyAll([.. keys.Select(Upsert)]));
    }

    public AVnode Vnode { get; } = new();

    public int Draw(int limit) => (int)_draws.Below(limit);

    /// <summary>Applies one entry that changes up to this many jobs.</summary>
    public void Change(int count)
    {
        Vnode.Now += Draw(20_000);
        var claims = Vnode.Machine.OpenClaims.ToDictionary(static claim => claim.Key, static claim => claim.Number);
        var keys = Enumerable.Range(0, count).Select(_ => _keys[Draw(JobCount)]).Distinct().ToList();
        Vnode.ApplyAll([.. keys.Select(key => ChangeOf(key, claims) with { Time = Vnode.Now })]);
    }

    public JobFilter DrawFilter()
    {
        var from = Vnode.Now - (3 * HourMs) + Draw((int)(4 * HourMs));
        return new JobFilter
        {
            Database = Draw(8) == 0 ? "sho" : "shop",
            Collection = Draw(3) > 0 ? "" : Draw(2) == 0 ? "cart" : "cart3",
            IdPrefix = Draw(5) > 0 ? "" : Draw(4) == 0 ? "job" : $"job-{Draw(10)}",
            States = Draw(2) == 0 ? StateSet.All : new StateSet((byte)(1 + Draw(255))),
            Reason = Draw(5) > 0 ? "" : "status 500",
            Tags = Draw(3) > 0 ? default : DrawTags(),
            Due = Draw(3) > 0 ? TimeWindow.Always : new TimeWindow(from, from + Draw((int)(3 * HourMs)) + 1),
            Finished = Draw(6) > 0 ? TimeWindow.Always : new TimeWindow(Vnode.Now - 90_000, Vnode.Now - Draw(9_000)),
        } is var filter && Draw(4) > 0 ? filter : filter with { Route = RouteKey.Of(filter.Database, Routes[Draw(3)]) };
    }

    /// <summary>Returns the matching jobs in the order of searches, by reading every id.</summary>
    public List<JobView> Matching(JobFilter filter) => [.. _keys.Select(Vnode.Machine.Get).OfType<JobView>()
        .Where(job => Matches(filter, job))
        .OrderBy(static job => job.EndedAt != default)
        .ThenBy(static job => job.EndedAt == default ? job.Due.Value : -job.EndedAt.Value)
        .ThenBy(static job => job.Key)];

    /// <summary>Repeats a query until it has reached the end.</summary>
    public List<QueryResult> AskToEnd(VNodeQuery query)
    {
        List<QueryResult> results = [Vnode.Machine.Query(query).First(static result => result is not null)!];
        var last = results[0];
        return last.Reached == JobPosition.End && last.GroupsReached.Length == 0
            ? results
            : [last, .. AskToEnd(query with { After = last.Reached, AfterName = last.GroupsReached })];
    }

    public static string? ReasonOf(JobView job) =>
        job.State is JobState.Dead or JobState.Unknown ? $"status {job.LastStatus}" : null;

    private static bool Matches(JobFilter filter, JobView job) =>
        job.Key.Database == filter.Database
        && (filter.Collection.Length == 0 || job.Key.Collection == filter.Collection)
        && job.Key.Id.StartsWith(filter.IdPrefix, StringComparison.Ordinal)
        && (filter.Route.IsEmpty || job.Content.Route == filter.Route)
        && filter.States.Contains(job.State)
        && !filter.Tags.ToPairs().Except(job.Content.Tags.ToPairs()).Any()
        && (filter.Reason.Length == 0 || filter.Reason == ReasonOf(job))
        && filter.Due.Contains(job.Due)
        && filter.Finished.Contains(job.EndedAt);

    private JobTags DrawTags() => JobTags.Of(
        ((string[])["a", "ab", "b"]).Where(_ => Draw(2) == 0).Select(name => KeyValuePair.Create(name, $"{Draw(2)}")));

    private JobCommand Upsert(JobKey key) => new UpsertJob
    {
        Time = Vnode.Now,
        Key = key,

        // Many jobs share a due time, so their keys decide the order.
        TriggerTime = Vnode.Now + ((Draw(24) - 16) * HourMs / 8),
        Content = new JobContent { Route = RouteKey.Of(key.Database, Routes[Draw(3)]), Tags = DrawTags() },
    };

    private JobCommand ChangeOf(JobKey key, Dictionary<JobKey, CommandNumber> claims)
    {
        var job = Vnode.Machine.Get(key);
        var terms = new DatabaseTerms(Draw(2) * 70_000, Draw(2) * -30_000);
        if (claims.TryGetValue(key, out var claim))
        {
            var outcome = Vnode.OutcomeOf("none", claim, (OutcomeKind)(1 + Draw(5)));
            var status = (ushort)(Draw(2) == 0 ? 500 : 500 + Draw(300));
            return outcome with { Key = key, Version = job!.Version, Terms = terms, HttpStatus = status };
        }

        return (job, Draw(10)) switch
        {
            (null, _) or (_, 0) => Upsert(key),
            (_, 1) => new CancelJob { Key = key, Terms = terms },
            (_, 2) => new RefileJob { Key = key, Version = job.Version, ToBacklog = Draw(3) > 0 },
            (_, 3) => new RunJobNow { Key = key },
            ({ State: JobState.Dead or JobState.Unknown }, 4) => new RedriveJob { Key = key },
            _ => Vnode.ClaimOf("none", Draw(4) == 0 ? DeliveryMode.AtMostOnce : DeliveryMode.AtLeastOnce) with
            {
                Key = key,
                Version = job.Version,
                Attempt = job.AttemptCount + 1,
                Due = job.Due,
            },
        };
    }
}
