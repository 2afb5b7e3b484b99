using System.Text.Json;
using TimeMachine.Client;

namespace TimeMachine.Workers.Tests.Harness;

/// <summary>The routes and jobs in the database of one scenario. These requests bypass the proxy.</summary>
internal sealed class ScenarioJobs(TimeMachineClient client, string database)
{
    private const string Collection = "jobs";

    /// <summary>The lease is so long that it does not lapse on a slow machine.</summary>
    private const string UsualRoute =
        """{"type":"pull","lease_ms":60000,"backoff_initial_ms":200,"backoff_max_ms":200,"keep_delivered":true}""";

    private static readonly JsonSerializerOptions Json =
        new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    public Task PutRouteAsync(string fields, string route = WorkerStart.Route)
    {
        var body = JsonNode.Parse(UsualRoute)!;
        foreach (var (name, value) in JsonNode.Parse(fields)!.AsObject())
        {
            body[name] = value?.DeepClone();
        }

        var request = new RestRequest(HttpMethod.Put, $"/route/{database}/{route}", body.ToJsonString());
        return client.SendAsync(request with { IsRepeatable = true });
    }

    public Task CreateAsync(
        string id, string steps, string route = WorkerStart.Route, string collection = Collection) =>
        client.Jobs(collection, database).CreateManyAsync([SpecOf(id, steps) with { Route = route }]);

    /// <summary>Creates the jobs <c>PREFIX1</c> to <c>PREFIXcount</c> with one request.</summary>
    public Task CreateManyAsync(string prefix, int count, string steps) =>
        CreateAllAsync(Enumerable.Range(1, count).Select(number => SpecOf($"{prefix}{number}", steps)));

    public Task CreateAllAsync(IEnumerable<JobSpec> jobs) => client.Jobs(Collection, database).CreateManyAsync(jobs);

    public Task CancelAsync(string id) => client.Jobs(Collection, database).CancelAsync(id);

    public async Task<SeenJob> GetAsync(string id, string collection = Collection) =>
        (await ReadAsync($"/job/{database}/{collection}/{id}")).Deserialize<SeenJob>(Json)!;

    public async Task<IReadOnlyList<SeenJob>> ListAsync() =>
        (await ReadAsync($"/job/{database}/{Collection}?limit=1000"))["jobs"].Deserialize<List<SeenJob>>(Json)!;

    public async Task<long> CountAsync(JobState state) =>
        (await client.CountAsync(database: database)).States.GetValueOrDefault(state);

    public async Task<bool> HasBusyWorkerAsync() => (await ReadAsync($"/activity/{database}/workers"))["workers"]!
        .AsArray().SelectMany(worker => worker!["routes"]!.AsArray()).Any(route => (bool?)route!["busy"] == true);

    public static JobSpec SpecOf(string id, string steps) =>
        new() { Id = id, Route = WorkerStart.Route, Delay = TimeSpan.Zero, Meta = $"\"{steps}\"" };

    private async Task<JsonNode> ReadAsync(string path) =>
        JsonNode.Parse((await client.SendAsync(new RestRequest(HttpMethod.Get, path))).Body)!;
}
