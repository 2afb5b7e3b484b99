using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>The routes of a run and its jobs, which are in one collection.</summary>
internal sealed class RunJobs(ChaosCluster cluster, string collection, string database = RunJobs.Database)
{
    public const string Database = "chaos";

    /// <summary>The longest timeout of a webhook. A slow machine does not reach it.</summary>
    public const int TimeoutMs = 60_000;

    public static readonly RouteSpec ForWorkers = RouteSpec.ForWorkers with { KeepDelivered = true };
    private const int BatchJobs = 1_000;
    private const int TriesMax = 6;
    private const int OpenCreatesMax = 256;
    private static readonly SemaphoreSlim OpenCreates = new(OpenCreatesMax);

    public JobsClient Jobs => cluster.Client.Jobs(collection, database);

    public RoutesClient Routes => cluster.Client.Routes(database);

    /// <summary>Returns a route whose delivered jobs keep the history that <see cref="Repeats"/> needs.</summary>
    public static RouteSpec RouteTo(string url) =>
        new() { WebhookUrl = url, KeepDelivered = true, Timeout = TimeSpan.FromMilliseconds(TimeoutMs) };

    public Task PutRouteAsync(string route, string url) => Routes.PutAsync(route, RouteTo(url));

    /// <summary>Stores jobs, many at once, and notes them.</summary>
    public async Task StoreAsync(string route, IEnumerable<(string Id, long TriggerMs)> jobs, Ledger ledger)
    {
        foreach (var batch in jobs.Chunk(BatchJobs))
        {
            Array.ForEach(batch, job => ledger.NoteAsked(job.Id, job.TriggerMs));
            await Jobs.CreateManyAsync(batch.Select(job => JobOf(job.Id, job.TriggerMs, route)));
            Array.ForEach(batch, job => ledger.NoteAccepted(job.Id));
        }
    }

    /// <summary>Like <see cref="CreateAsync"/>, but allows 256 open creates, as a connection pool would. Otherwise the
    /// retries of an outage would take the cores from the nodes and from the recipient.</summary>
    public async Task<RequestError?> CreateQueuedAsync(string route, string id, long triggerMs)
    {
        await OpenCreates.WaitAsync();
        try
        {
            return await CreateAsync(route, id, triggerMs);
        }
        finally
        {
            OpenCreates.Release();
        }
    }

    /// <summary>Creates one job, also through an outage that is longer than the client's own retries.</summary>
    /// <returns>Null, or why the job was not created.</returns>
    public async Task<RequestError?> CreateAsync(string route, string id, long triggerMs)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                await Jobs.CreateAsync(JobOf(id, triggerMs, route), new ChangeOptions { IdempotencyKey = id });
                return null;
            }
            catch (TimeMachineException failure)
            {
                if (!failure.Error.IsTransient || tries == TriesMax)
                {
                    return tries > 1 && failure.Error.Details is { SameContent: true } ? null : failure.Error;
                }
            }
        }
    }

    public async Task<int> CountAsync(JobState state) => await Jobs.ListAsync(new() { State = state }).CountAsync();

    public async Task<Job> ReadAsync(string id) =>
        await Jobs.GetAsync(id) ?? throw new InvalidOperationException($"The job {id} is lost.");

    /// <summary>Returns a job's id.</summary>
    /// <param name="kind">A letter for the kind of job, so that ids of different kinds differ.</param>
    /// <param name="number">Its number.</param>
    public static string NameOf(char kind, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{kind}{number}");

    public static JobSpec JobOf(string id, long triggerMs, string route) => new()
    {
        Id = id,
        TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(triggerMs),
        Route = route,
        Meta = $$"""{"order":"{{id}}","say":"the payment is overdue"}""",
    };
}
