using System.Text;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>The only client of one database. It repeats each request until it knows the outcome.</summary>
internal sealed class Tenant(FrontCluster cluster, string database)
{
    public const string Route = "mail";
    public const string TagName = "colour";
    private const long DayMs = 86_400_000;
    private static readonly string[] Tags = ["red", "green", "blue"];
    private int _sequence;

    public FrontCluster Cluster => cluster;

    public Draws Draws => cluster.Draws;

    public string Database => database;

    public CollectionName Orders => new(database, "orders");

    /// <summary>The waiting jobs of <see cref="Orders"/>, by id. The cluster must have exactly these.</summary>
    public SortedDictionary<string, JobSpec> Waiting { get; } = new(StringComparer.Ordinal);

    /// <summary>Says what a stuck tenant waits for.</summary>
    public string LastError { get; private set; } = "";

    /// <summary>The grains of any node.</summary>
    public FrontGrains AnyNode => Draws.Pick(cluster.Doors).Grains;

    /// <summary>In every other run, most jobs with a key are parked in its lane.</summary>
    private bool HasLanes => cluster.World.Seed % 2 == 1;

    /// <summary>Returns whether a repeat of the request may have another result.</summary>
    public static bool IsPassing(Reply reply) => reply.Error?.Code is ErrorCodes.Overloaded or ErrorCodes.Unavailable
        or ErrorCodes.OutcomeUnknown or ErrorCodes.IndexBuilding or ErrorCodes.TooManyRequests;

    public static bool IsUnknown(Reply reply) => reply.Error?.Code == ErrorCodes.OutcomeUnknown;

    public static string? TagOf(JobSpec job) => job.Tags?[TagName];

    public string NewName(string kind) => $"{kind}-{++_sequence}";

    public RequestOptions NewOptions() => new() { IdempotencyKey = NewName("request") };

    public long DrawTimeMs() => SimClock.EpochMs + DayMs + (1_000 * Draws.Below(100));

    public JobSpec DrawJob(string? id = null)
    {
        // The jobs with the same text in braces share a vnode, which then needs more rounds than the others.
        id ??= NewName(Draws.Chance(1, 2) ? "{many}" : "job");
        return new JobSpec
        {
            Id = id,
            Route = Route,
            TriggerTimeMs = DrawTimeMs(),
            Meta = Encoding.UTF8.GetBytes($"{Draws.Below(1_000_000)}"),
            Tags = Draws.Chance(3, 4) ? new Dictionary<string, string> { [TagName] = Draws.Pick(Tags) } : null,
            Lane = id.StartsWith('{') && HasLanes ? new LaneSpec { NamesLimits = true } : null,
        };
    }

    /// <summary>Draws a selector for the waiting jobs of one tag, and lists their ids.</summary>
    public (JobSelector Selector, List<string> Ids) DrawSelection()
    {
        var tag = Draws.Pick(Tags);
        var selector = new JobSelector
        {
            Collection = Orders.Collection,
            States = [JobStatus.Scheduled],
            Tags = new Dictionary<string, string> { [TagName] = tag },
        };
        return (selector, [.. Waiting.Values.Where(job => TagOf(job) == tag).Select(static job => job.Id!)]);
    }

    /// <summary>Sends a request once, and repeats it only if its outcome is unknown.</summary>
    /// <returns>Null if it was refused for now, which promises that it has no effect.</returns>
    public async Task<T?> TryAsync<T>(Func<FrontGrains, Task<T>> ask)
        where T : Reply => await SettleAsync(await ask(AnyNode), ask);

    /// <summary>Like <see cref="TryAsync"/>, for a request that already has its first reply.</summary>
    public async Task<T?> SettleAsync<T>(T first, Func<FrontGrains, Task<T>> repeat)
        where T : Reply
    {
        if (IsUnknown(first))
        {
            return await InsistAsync(repeat);
        }

        return IsPassing(first) ? null : first;
    }

    /// <summary>Repeats a request until its reply is final.</summary>
    public async Task<T> InsistAsync<T>(Func<FrontGrains, Task<T>> ask)
        where T : Reply
    {
        var reply = await ask(AnyNode);
        while (IsPassing(reply))
        {
            LastError = $"{typeof(T).Name} with {reply.Error!.Code}: {reply.Error.Message}";
            await cluster.PauseAsync(200, 2_000);
            reply = await ask(AnyNode);
        }

        LastError = "";
        return reply;
    }

    /// <summary>Checks that a valid request has succeeded.</summary>
    public T Expect<T>(T reply)
        where T : Reply
    {
        Require(reply.IsOk, "front-refused", $"a {typeof(T).Name} has {reply.Error?.Code}: {reply.Error?.Message}");
        return reply;
    }

    public void Require(bool holds, string rule, string otherwise) =>
        cluster.Require(holds, rule, $"{database}: {otherwise}");

    public void Trace(string text) => cluster.World.Trace($"{database} {text}");
}
