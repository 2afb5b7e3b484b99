using TimeMachine.Client;

namespace TimeMachine.BenchmarkApplication;

/// <summary>Our .NET client, with a worker of a pull route.</summary>
internal sealed class TimeMachineProduct(JobsClient collection) : IProduct
{
    private const string Route = "work";
    private const int SlotCount = 200;
    private const int BatchJobs = 2_000;

    public string Versions => $"TimeMachine.Client {Database.VersionOf<TimeMachineClient>()}";

    public static async Task<TimeMachineProduct> StartAsync(string key, string[] urls)
    {
        var options = new TimeMachineOptions { ApiKey = key, Database = "benchmark" };
        Array.ForEach(urls, options.Urls.Add);
        var client = new TimeMachineClient(options);
        await client.Routes().PutAsync(Route, RouteSpec.ForWorkers with { Lease = IProduct.FailureTimeout });
        var worker = client.Worker(Route, new WorkerOptions { Slots = SlotCount, Renewal = IProduct.FailureTimeout });
        _ = worker.RunAsync(HandleAsync, CancellationToken.None).ContinueWith(
            static ended => Environment.FailFast("The worker has ended.", ended.Exception), TaskScheduler.Default);
        return new TimeMachineProduct(client.Jobs("jobs"));
    }

    public Task CreateAsync(string text, DateTimeOffset due) => collection.CreateAsync(SpecOf(text, due));

    public Task StoreAsync(JobSeries jobs) => Parallel.ForEachAsync(
        Enumerable.Range(0, jobs.Count).Select(index => SpecOf(jobs.TextAt(index), jobs.DueAt(index))).Chunk(BatchJobs),
        async (batch, token) => await collection.CreateManyAsync(batch, token));

    /// <summary>Deletes nothing, so the worker has to run the whole backlog.</summary>
    public Task TidyAsync() => Task.CompletedTask;

    private static JobSpec SpecOf(string text, DateTimeOffset due) =>
        new() { Id = $"{Guid.NewGuid():N}", Route = Route, TriggerTime = due, Meta = $"\"{text}\"" };

    private static async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        await Handler.RunAsync(job.Meta.Trim('"'));
        return JobOutcome.Done;
    }
}
