using System.Collections.Immutable;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>Calls the grains, for a REST interface that does not run inside a node.</summary>
internal sealed class GrainJobCalls(IGrainFactory grains) : IJobCalls
{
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

    private IJobsGrain Of(CollectionName name) => grains.Jobs(name.Database, name.Collection);
}
