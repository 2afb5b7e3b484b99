using TimeMachine.Grains.Interfaces;

namespace TimeMachine.OrleansClient;

/// <summary>Collects the results of a batch over its tries. If some jobs fail temporarily, the whole batch is repeated,
/// because the idempotency key applies to each job by its position.</summary>
internal sealed class BatchResults
{
    private readonly Dictionary<int, JobReply> _final = [];
    private BatchReply? _last;

    /// <summary>Keeps the final results of a try.</summary>
    /// <param name="batch">The reply to the try.</param>
    /// <param name="isUncertain">Whether an earlier try may have taken effect.</param>
    /// <returns>A temporary error, preferably one with an unknown outcome; null if there is none.</returns>
    public RequestError? Take(BatchReply batch, bool isUncertain)
    {
        _last = batch;
        var transient = new List<RequestError>();
        foreach (var (position, job) in batch.Jobs.Index().Where(item => !_final.ContainsKey(item.Index)))
        {
            var error = job.Error is null ? null : GrainErrors.Of(job.Error);
            if (error is null)
            {
                _final[position] = job;
            }
            else if (error.IsTransient)
            {
                transient.Add(error);
            }
            else
            {
                _final[position] = Failed(job, error with { MayHaveTakenEffect = isUncertain && !error.IsConclusive });
            }
        }

        return transient.MaxBy(static error => error.MayHaveTakenEffect);
    }

    /// <summary>Gives the failure of the call to each job without a final result.</summary>
    /// <returns>Null if no try has returned results.</returns>
    public BatchReply? Complete(RequestError? failure)
    {
        var jobs = _last?.Jobs.Select((job, position) => _final.GetValueOrDefault(position) ?? Failed(job, failure!));
        return jobs is null ? null : new BatchReply { Jobs = [.. jobs] };
    }

    private static JobReply Failed(JobReply job, RequestError error) =>
        job with { Error = GrainErrors.ReplyOf(error, job.Error) };
}
