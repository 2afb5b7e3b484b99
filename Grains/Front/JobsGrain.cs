using System.Collections.Immutable;
using Orleans.Concurrency;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Front;

/// <summary>Serves the jobs of one collection to Orleans clients.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class JobsGrain(NodeJobs node) : Grain, IJobsGrain
{
    /// <summary>The collection that the grain's key names. A node without a silo sets it.</summary>
    public CollectionJobs Jobs { get => field ??= node.Of(CollectionName.Parse(this.GetPrimaryKeyString())); init; }

    public Task<JobReply> CreateAsync(JobSpec job, RequestOptions? options = null) => Jobs.CreateAsync(job, options);

    public Task<JobReply> PutAsync(JobSpec job, RequestOptions? options = null) => Jobs.PutAsync(job, options);

    public Task<JobReply> DebounceAsync(JobSpec job, long? waitMaxMs = null, RequestOptions? options = null) =>
        Jobs.DebounceAsync(job, waitMaxMs, options);

    public Task<JobReply> GetAsync(string id) => Jobs.GetAsync(id);

    public Task<JobReply> DeleteAsync(string id, RequestOptions? options = null) => Jobs.DeleteAsync(id, options);

    public Task<JobReply> RunAsync(string id, RequestOptions? options = null) => Jobs.RunAsync(id, options);

    public Task<JobReply> MoveAsync(string id, JobMove move, RequestOptions? options = null) =>
        Jobs.MoveAsync(id, move, options);

    public Task<JobReply> RedriveAsync(string id, RequestOptions? options = null) => Jobs.RedriveAsync(id, options);

    public Task<JobReply> ReplayAsync(string id, RequestOptions? options = null) => Jobs.ReplayAsync(id, options);

    public Task<JobReply> GiveUpAsync(string id, RequestOptions? options = null) => Jobs.GiveUpAsync(id, options);

    public Task<LaneReply> GetLaneAsync(string key) => Jobs.Lanes.GetAsync(key);

    public Task<LaneReply> SetLaneLimitsAsync(LaneSpec lane) => Jobs.Lanes.SetLimitsAsync(lane);

    public Task<LaneReply> RemoveLaneLimitsAsync(string key) => Jobs.Lanes.RemoveLimitsAsync(key);

    public Task<BatchReply> CreateManyAsync(ImmutableArray<JobSpec> jobs, RequestOptions? options = null) =>
        Jobs.CreateManyAsync(jobs, options);

    public Task<JobPage> ListAsync(JobQuery query) => Jobs.ListAsync(query);
}
