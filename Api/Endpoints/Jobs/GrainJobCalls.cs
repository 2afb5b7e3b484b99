using System.Collections.Immutable;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>Calls the grains, for a REST interface that does not run inside a node.</summary>
internal sealed class GrainJobCalls(IGrainFactory grains) : IJobCalls, IJobChanges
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

    public Task<JobReply> ChangeAsync(CollectionName name, JobCall change) => change.Kind switch
    {
        JobCallKind.Create => Of(name).CreateAsync(change.Job!, change.Options),
        JobCallKind.Put => Of(name).PutAsync(change.Job!, change.Options),
        JobCallKind.Debounce => Of(name).DebounceAsync(change.Job!, change.WaitMaxMs, change.Options),
        JobCallKind.Cancel => Of(name).DeleteAsync(change.Id!, change.Options),
        JobCallKind.Move => Of(name).MoveAsync(change.Id!, change.Move!, change.Options),
        JobCallKind.Run => Of(name).RunAsync(change.Id!, change.Options),
        JobCallKind.Redrive => Of(name).RedriveAsync(change.Id!, change.Options),
        JobCallKind.Replay => Of(name).ReplayAsync(change.Id!, change.Options),
        JobCallKind.GiveUp => Of(name).GiveUpAsync(change.Id!, change.Options),
        _ => throw new ArgumentOutOfRangeException(nameof(change), change.Kind, "The kind of the call is unknown."),
    };

    private IJobsGrain Of(CollectionName name) => grains.Jobs(name.Database, name.Collection);
}
