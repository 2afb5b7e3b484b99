using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The most frequent calls of <see cref="IJobsGrain"/>. A node offers them as a service, so that code in its
/// process avoids the cost of a grain call. <see cref="IJobChanges"/> has all changes of one job.</summary>
public interface IJobCalls
{
    /// <inheritdoc cref="IJobsGrain.CreateAsync"/>
    public Task<JobReply> CreateAsync(CollectionName name, JobSpec job, RequestOptions? options);

    /// <inheritdoc cref="IJobsGrain.PutAsync"/>
    public Task<JobReply> PutAsync(CollectionName name, JobSpec job, RequestOptions? options);

    /// <inheritdoc cref="IJobsGrain.GetAsync"/>
    public Task<JobReply> GetAsync(CollectionName name, string id);

    /// <inheritdoc cref="IJobsGrain.DeleteAsync"/>
    public Task<JobReply> DeleteAsync(CollectionName name, string id, RequestOptions? options);

    /// <inheritdoc cref="IJobsGrain.CreateManyAsync"/>
    public Task<BatchReply> CreateManyAsync(
        CollectionName name, ImmutableArray<JobSpec> jobs, RequestOptions? options);

    /// <summary>Starts creates and cancels together. Each has the effect and the reply of a single call.</summary>
    /// <returns>One task for each call, in order.</returns>
    public IReadOnlyList<Task<JobReply>> BeginEach(CollectionName name, IReadOnlyList<JobCall> calls) =>
    [
        .. calls.Select(async call => await (call.Kind switch
        {
            JobCallKind.Create => CreateAsync(name, call.Job!, call.Options),
            JobCallKind.Cancel => DeleteAsync(name, call.Id!, call.Options),
            _ => throw new NotSupportedException($"{call.Kind} needs {nameof(IJobChanges)}."),
        })),
    ];

    /// <summary>Returns for each vnode whether this process expects to lead it. Empty outside a node.</summary>
    public bool[] FindLedVNodes() => [];
}
