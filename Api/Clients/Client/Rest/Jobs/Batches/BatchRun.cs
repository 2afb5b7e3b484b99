namespace TimeMachine.Client;

/// <summary>Creates any number of jobs. It reads them once, and holds only one part of them at a time. Each part is
/// built before any of it is sent, so a short batch stores nothing if one of its jobs cannot be built.</summary>
internal sealed class BatchRun<T>(TimeMachineClient client, Func<T, BatchJob> build)
{
    /// <summary>The jobs of a lane are sorted only within a part, so a part is much larger than a request.</summary>
    private const int PartJobsMax = 10_000;

    private const int PartCharsMax = 8 * 1024 * 1024;

    private readonly BatchResults _results = new();

    /// <summary>The number of jobs that were asked for, including one at which the sequence has thrown.</summary>
    private int _readCount;

    private bool _hasEnded;

    /// <returns>One result for each job, in order.</returns>
    /// <exception cref="JobBatchException">Some jobs were not created.</exception>
    public async Task<IReadOnlyList<JobChange>> RunAsync(IEnumerable<T> jobs, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(jobs);
        using var source = jobs.GetEnumerator();
        var part = new List<BatchJob>();
        RequestError? failure = null;
        while (!_hasEnded && failure is null)
        {
            failure = Build(source, part, token) ?? await SendAsync(part, token).ConfigureAwait(false);
        }

        if (failure is not null)
        {
            SkipRest(source, failure, token);
        }

        return _results.HasFailures ? throw new JobBatchException(_results) : _results.Changes;
    }

    /// <summary>Replaces a part with the next one. Before the first part is sent, an exception is passed on.</summary>
    /// <returns>Why the part cannot be built; null if it is ready.</returns>
    private RequestError? Build(IEnumerator<T> source, List<BatchJob> part, CancellationToken token)
    {
        part.Clear();
        try
        {
            for (var chars = 0L; part.Count < PartJobsMax && chars < PartCharsMax && MoveNext(source);)
            {
                part.Add(build(source.Current));
                chars += part[^1].Json.Length;
            }

            return null;
        }
        catch (Exception error) when (_results.Count > 0 && !token.IsCancellationRequested)
        {
            var message = $"The job at index {_readCount - 1} cannot be built: {error.Message}";
            return new RequestError { Message = message, Status = 400, Cause = error };
        }
    }

    /// <returns>The error of a request that has failed as a whole; null if there is none.</returns>
    private async Task<RequestError?> SendAsync(List<BatchJob> part, CancellationToken token)
    {
        var results = new BatchResult?[part.Count];
        RequestError? failure = null;
        foreach (var collection in Enumerable.Range(0, part.Count).GroupBy(position => part[position].Path))
        {
            failure ??= await SendAsync(part, [.. collection], results, token).ConfigureAwait(false);
        }

        var unsent = failure is null ? null : UnsentAfter(failure);
        _results.Add(Array.ConvertAll(results, result => result ?? unsent!));
        return failure;
    }

    /// <summary>Sends the jobs of one collection, and sets the results of those that were sent.</summary>
    private async Task<RequestError?> SendAsync(
        List<BatchJob> part, List<int> positions, BatchResult?[] results, CancellationToken token)
    {
        var specs = positions.ConvertAll(position => part[position].Spec);
        var order = Array.ConvertAll(SendOrder.Of(specs, client.Time.GetUtcNow()), turn => positions[turn]);
        var texts = order.Select(position => part[position].Json);
        var (sent, failure) = await JobBatch.SendAllAsync(client, part[order[0]].Path, texts, token)
            .ConfigureAwait(false);
        foreach (var (position, result) in order.Zip(sent))
        {
            var job = part[position];
            client.Warnings.Note(job.Path, result.Job?.Warning);
            results[position] = result.Error is not null && job.Mend is { } mend
                ? await mend(job.Spec, result, token).ConfigureAwait(false)
                : result;
        }

        return failure;
    }

    /// <summary>Gives each remaining job a result, so that a caller who repeats the failed jobs loses none.</summary>
    private void SkipRest(IEnumerator<T> source, RequestError failure, CancellationToken token)
    {
        try
        {
            while (!_hasEnded)
            {
                token.ThrowIfCancellationRequested();
                MoveNext(source);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            failure = failure with { Message = $"{failure.Message} The sequence has ended early: {error.Message}" };
        }

        foreach (var part in Enumerable.Repeat(UnsentAfter(failure), _readCount - _results.Count).Chunk(PartJobsMax))
        {
            _results.Add(part);
        }
    }

    /// <summary>A sequence that has thrown counts as ended, because it might throw for ever.</summary>
    private bool MoveNext(IEnumerator<T> source)
    {
        _readCount++;
        _hasEnded = true;
        if (!source.MoveNext())
        {
            _readCount--;
            return false;
        }

        _hasEnded = false;
        return true;
    }

    private static BatchResult UnsentAfter(RequestError failure) =>
        new(null, failure with { MayHaveTakenEffect = false }) { IsSent = false };
}
