namespace TimeMachine.Orleans;

/// <summary>Runs in the activation of the grain, beside the call of its job.</summary>
internal sealed class GrainJobExtension(RunningGrainJobs running) : IGrainJobExtension
{
    public Task<bool> TryStopAsync(string webhookId, long fence) => Task.FromResult(running.TryStop(webhookId, fence));
}
