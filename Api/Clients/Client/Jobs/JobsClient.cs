using System.Globalization;
using System.Runtime.CompilerServices;

namespace TimeMachine.Client;

/// <summary>The operations on the jobs of one collection. Thread-safe.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails.</remarks>
public sealed class JobsClient
{
    private readonly TimeMachineClient _client;
    private readonly string _path;

    internal JobsClient(TimeMachineClient client, string database, string collection) =>
        (_client, _path) = (client, RestPath.Of("job", database, collection));

    /// <summary>Creates a job. Succeeds without a change if the same job is already waiting. Fails with E003 if the id
    /// belongs to a different job, or to a finished one.</summary>
    /// <exception cref="JsonException">The meta is not JSON.</exception>
    public Task<JobChange> CreateAsync(
        JobSpec job, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, _path, JsonOf(job)) { Options = options }, cancellationToken);

    /// <summary>Creates a job, or replaces one that was not sent yet or is finished. The job must have an id. Fails
    /// with E005 if an attempt has begun.</summary>
    /// <exception cref="JsonException">The meta is not JSON.</exception>
    public Task<JobChange> PutAsync(
        JobSpec job, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Put, PathOf(job?.Id!), JsonOf(job!)) { Options = options }, cancellationToken);

    /// <summary>Creates any number of jobs, in batches. Each job is created or refused by itself.</summary>
    /// <returns>One result for each job, in order.</returns>
    /// <exception cref="JobBatchException">Some jobs were not created. It lists the result of each job.</exception>
    /// <exception cref="JsonException">A meta is not JSON. Nothing was sent.</exception>
    public Task<IReadOnlyList<JobChange>> CreateManyAsync(
        IEnumerable<JobSpec> jobs, CancellationToken cancellationToken = default) =>
        JobBatch.CreateAllAsync(_client, _path + "/batch", [.. jobs.Select(JsonOf)], cancellationToken);

    /// <summary>Reads a job; null if none has this id.</summary>
    public async Task<Job?> GetAsync(string id, CancellationToken cancellationToken = default)
    {
        try
        {
            return (await _client.SendAsync(new(HttpMethod.Get, PathOf(id)), cancellationToken).ConfigureAwait(false))
                .Read(ClientJson.Default.Job);
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.JobNotFound)
        {
            return null;
        }
    }

    /// <summary>Lists jobs, in no particular order. Pages are read as the caller proceeds.</summary>
    public async IAsyncEnumerable<Job> ListAsync(
        JobFilter? filter = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        string? cursor = null;
        do
        {
            var query = RestPath.QueryOf(
                ("state", filter?.State?.ToString().ToLowerInvariant()),
                ("route", filter?.Route),
                ("from", TextOf(filter?.From)),
                ("to", TextOf(filter?.To)),
                ("limit", "1000"),
                ("cursor", cursor));
            var response = await _client.SendAsync(new(HttpMethod.Get, _path + query), cancellationToken)
                .ConfigureAwait(false);
            (var jobs, cursor) = response.Read(ClientJson.Default.JobPage);
            foreach (var job in jobs)
            {
                yield return job;
            }
        }
        while (cursor is not null);
    }

    /// <summary>Cancels a job, and returns whether that was in time.</summary>
    public async Task<CancelOutcome> CancelAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        try
        {
            var request = new RestRequest(HttpMethod.Delete, PathOf(id)) { Options = options };
            return (await _client.SendAsync(request, cancellationToken).ConfigureAwait(false))
                .Read(ClientJson.Default.CancelResponse).Outcome;
        }
        catch (TimeMachineException refusal) when (OutcomeOf(refusal.Error) is { } outcome)
        {
            return outcome;
        }
    }

    /// <summary>Changes the trigger time of a job. Fails with E005 or E006 if the job was already sent.</summary>
    public Task<JobChange> MoveAsync(
        string id, DateTimeOffset at, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        MoveAsync(id, new JobMove(at, null), options, cancellationToken);

    /// <summary>Makes a job due after a delay from now. Fails with E005 or E006 if the job was already sent.</summary>
    public Task<JobChange> MoveAsync(
        string id, TimeSpan after, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        MoveAsync(id, new JobMove(null, after), options, cancellationToken);

    /// <summary>Makes a waiting job due now.</summary>
    public Task<JobChange> RunAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/run") { Options = options }, cancellationToken);

    /// <summary>Sends a dead or unknown job again, with the same <c>webhook-id</c>.</summary>
    public Task<JobChange> RedriveAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/redrive") { Options = options }, cancellationToken);

    private Task<JobChange> MoveAsync(string id, JobMove move, ChangeOptions? options, CancellationToken token)
    {
        var json = JsonSerializer.Serialize(move, ClientJson.Default.JobMove);
        return ChangeAsync(new(HttpMethod.Post, PathOf(id) + "/move", json) { Options = options }, token);
    }

    private async Task<JobChange> ChangeAsync(RestRequest request, CancellationToken cancellationToken) =>
        (await _client.SendAsync(request, cancellationToken).ConfigureAwait(false)).Read(ClientJson.Default.JobChange);

    private string PathOf(string id) => _path + RestPath.Of(id);

    private static string JsonOf(JobSpec job)
    {
        // The serializer would replace an invalid character, and so change the id.
        _ = job.Id is null ? null : RestPath.Of(job.Id);
        return JsonSerializer.Serialize(job, ClientJson.Default.JobSpec);
    }

    private static string? TextOf(DateTimeOffset? time) =>
        time is { } value ? Math.Max(0, TimeConverter.MsOf(value)).ToString(CultureInfo.InvariantCulture) : null;

    private static CancelOutcome? OutcomeOf(RequestError error) => (error.Code, error.Details?.State) switch
    {
        (RequestError.JobNotFound, _) => CancelOutcome.NotFound,
        (RequestError.Finished, JobState.Delivered) => CancelOutcome.Delivered,
        (RequestError.Finished, JobState.Cancelled) => CancelOutcome.AlreadyCancelled,
        (RequestError.Finished, JobState.Expired) => CancelOutcome.Expired,
        _ => null,
    };
}
