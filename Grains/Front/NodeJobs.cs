using System.Collections.Immutable;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Serves the jobs of all collections to code in the node's process.</summary>
internal sealed class NodeJobs(IVNodes vnodes, NodeServiceOptions node, TimeProvider time) : IJobCalls, IJobChanges
{
    public CollectionJobs Of(CollectionName name) => new(name, vnodes, node.Webhooks.Cluster, time);

    public Task<JobReply> CreateAsync(CollectionName name, JobSpec job, RequestOptions? options) =>
        Of(name).CreateAsync(job, options);

    public Task<JobReply> PutAsync(CollectionName name, JobSpec job, RequestOptions? options) =>
        Of(name).PutAsync(job, options);

    public Task<JobReply> GetAsync(CollectionName name, string id) => Of(name).GetAsync(id);

    public Task<JobReply> DeleteAsync(CollectionName name, string id, RequestOptions? options) =>
        Of(name).DeleteAsync(id, options);

    public Task<BatchReply> CreateManyAsync(
        CollectionName name, ImmutableArray<JobSpec> jobs, RequestOptions? options) =>
        Of(name).CreateManyAsync(jobs, options);

    public Task<JobReply> ChangeAsync(CollectionName name, JobCall change) => Of(name).ChangeAsync(change);

    public IReadOnlyList<Task<JobReply>> BeginEach(CollectionName name, IReadOnlyList<JobCall> calls) =>
        Of(name).BeginEach(calls);

    public bool[] FindLedVNodes() => vnodes.FindLed();
}
