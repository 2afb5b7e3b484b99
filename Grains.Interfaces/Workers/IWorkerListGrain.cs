namespace TimeMachine.Grains.Interfaces;

/// <summary>Shows the workers of one database; see <see cref="JobsExtensions.WorkerList"/>.</summary>
[Alias("timemachine.worker-lists")]
public interface IWorkerListGrain : IGrainWithStringKey
{
    /// <summary>Lists the workers that run jobs, or have called in the last hour.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("list")]
    public Task<WorkerList> ListAsync();
}
