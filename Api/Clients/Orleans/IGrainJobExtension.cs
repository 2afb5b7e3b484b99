using Orleans.Concurrency;

namespace TimeMachine.Orleans;

/// <summary>Tells a grain to stop a job. If the worker canceled the call's own token, Orleans would end that call at
/// once. The grain's outcome would be lost, and the next job of its lane would begin beside it.</summary>
[Alias("timemachine.grain-job-extension")]
internal interface IGrainJobExtension : IGrainExtension
{
    /// <returns>False if the attempt is not running on the grain's silo.</returns>
    [Alias("stop"), AlwaysInterleave]
    public Task<bool> TryStopAsync(string webhookId, long fence);
}
