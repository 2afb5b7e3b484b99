using System.Text;

namespace TimeMachine.Client;

/// <summary>One request that creates many jobs.</summary>
/// <remarks>If some jobs fail temporarily, the whole request is repeated: the idempotency key applies to each job by
/// its position, so the jobs must keep their positions.</remarks>
internal sealed class JobBatch
{
    private const int JobsMax = 1_000;
    private const int BytesMax = 1_000_000;
    private static readonly TimeSpan ExtraTime = TimeSpan.FromMinutes(2);
    private readonly List<string> _jobs;
    private readonly BatchResult?[] _results;

    private JobBatch(List<string> jobs) => (_jobs, _results) = (jobs, new BatchResult?[jobs.Count]);

    /// <summary>Sends jobs, each as JSON, in as many requests as they need. Stops when a request fails as a whole.
    /// </summary>
    /// <returns>The results of the jobs that were sent, and the error of that request.</returns>
    public static async Task<(List<BatchResult> Results, RequestError? Failure)> SendAllAsync(
        TimeMachineClient client, string path, IEnumerable<string> jobs, CancellationToken token)
    {
        var results = new List<BatchResult>();
        foreach (var batch in Split(jobs))
        {
            var failure = await batch.SendAsync(client, path, token).ConfigureAwait(false);
            failure ??= await batch.ResendWithRoutesAsync(client, path, token).ConfigureAwait(false);
            results.AddRange(batch._results.OfType<BatchResult>());
            if (failure is not null)
            {
                return (results, failure);
            }
        }

        return (results, null);
    }

    private static IEnumerable<JobBatch> Split(IEnumerable<string> jobs)
    {
        var (batch, bytes) = (new List<string>(), 0);
        foreach (var job in jobs)
        {
            var jobBytes = Encoding.UTF8.GetByteCount(job) + 1;
            if (batch.Count == JobsMax || (batch.Count > 0 && bytes + jobBytes > BytesMax))
            {
                yield return new JobBatch(batch);
                (batch, bytes) = ([], 0);
            }

            batch.Add(job);
            bytes += jobBytes;
        }

        if (batch.Count > 0)
        {
            yield return new JobBatch(batch);
        }
    }

    /// <summary>Sets the result of each job.</summary>
    /// <returns>The error that ended the retries; null if each job was created or refused for good.</returns>
    private async Task<RequestError?> SendAsync(TimeMachineClient client, string path, CancellationToken token)
    {
        var request = new RestRequest(HttpMethod.Post, path, $"[{string.Join(',', _jobs)}]")
        {
            ExtraTime = ExtraTime,
            FindError = TakeResults,
        };
        try
        {
            await client.SendAsync(request, token).ConfigureAwait(false);
            return null;
        }
        catch (TimeMachineException failure)
        {
            for (var i = 0; i < _results.Length; i++)
            {
                _results[i] ??= new BatchResult(null, failure.Error);
            }

            return failure.Error;
        }
    }

    /// <summary>Waits for the declared routes, and sends only the jobs again whose route was missing.</summary>
    /// <inheritdoc cref="SendAsync" path="/returns"/>
    private async Task<RequestError?> ResendWithRoutesAsync(
        TimeMachineClient client, string path, CancellationToken token)
    {
        var refused = Enumerable.Range(0, _jobs.Count).Where(i => _results[i]!.Error is { LacksRoute: true }).ToList();
        if (refused.Count == 0 || client.SupplyRoutes is null)
        {
            return null;
        }

        if (await client.SupplyRoutes(_results[refused[0]]!.Error!, token).ConfigureAwait(false) is { } error)
        {
            // After a refused declaration, each job keeps the E010 that names its own route.
            if (!error.LacksRoute)
            {
                refused.ForEach(i => _results[i] = new(null, error));
            }

            return null;
        }

        var again = new JobBatch(refused.ConvertAll(i => _jobs[i]));
        var failure = await again.SendAsync(client, path, token).ConfigureAwait(false);
        foreach (var (position, result) in refused.Zip(again._results))
        {
            _results[position] = result;
        }

        return failure;
    }

    /// <summary>Keeps the final results of a response.</summary>
    /// <returns>A temporary error, preferably one with an unknown outcome; null if there is none.</returns>
    private RequestError? TakeResults(RestResponse response, bool isUncertain)
    {
        var items = response.Read(ClientJson.Default.BatchResponse).Results;
        RequestError? transient = null;
        for (var i = 0; i < _results.Length; i++)
        {
            if (_results[i] is not null)
            {
                continue;
            }

            var result = items[i].ToResult(response.Url);
            if (result.Error is not { } error)
            {
                _results[i] = result;
            }
            else if (error.IsTransient)
            {
                if (transient is not { MayHaveTakenEffect: true })
                {
                    transient = error;
                }
            }
            else
            {
                _results[i] = new(null, error with { MayHaveTakenEffect = isUncertain && !error.IsConclusive });
            }
        }

        return transient;
    }
}

internal sealed record BatchResponse(IReadOnlyList<BatchItem> Results);

/// <summary>One result of a batch. It has the fields of a change or those of an error.</summary>
internal sealed record BatchItem(
    int Status,
    string? Id = null,
    long Version = 0,
    JobState State = default,
    DateTimeOffset TriggerTime = default,
    bool Created = false,
    int EarlierAttempts = 0,
    string? Error = null,
    string? Code = null,
    ErrorDetails? Details = null,
    string? Warning = null)
{
    public BatchResult ToResult(string url) => Code is null
        ? new(ToChange(), null)
        : new(null, RequestError.Of(Status, new Problem(Error!, Code, Details), url));

    private JobChange ToChange() =>
        new(Id!, Version, State, TriggerTime, Created) { EarlierAttempts = EarlierAttempts, Warning = Warning };
}
