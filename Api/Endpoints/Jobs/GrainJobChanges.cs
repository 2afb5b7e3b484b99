namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>Used outside a node, or if the host has registered its own <see cref="IJobCalls"/>. Passes creates, puts
/// and cancels to that service, and all other changes to the grains.</summary>
internal sealed class GrainJobChanges(IJobCalls calls, IGrainFactory grains, IdleScheduleGate gate) : IJobChanges
{
    public static IJobChanges For(IServiceProvider services)
    {
        var calls = services.GetRequiredService<IJobCalls>();
        if (calls is IJobChanges ofNode)
        {
            return ofNode;
        }

        var grains = services.GetRequiredService<IGrainFactory>();
        var gate = services.GetService<IdleScheduleGate>() ?? new(grains, services.GetRequiredService<TimeProvider>());
        return new GrainJobChanges(calls, grains, gate);
    }

    public Task<JobReply> ChangeAsync(CollectionName name, JobCall change) => change.Kind switch
    {
        JobCallKind.Create when change.Options is { IfSchedulesIdle: true } => CreateIfIdleAsync(name, change),
        JobCallKind.Create => calls.CreateAsync(name, change.Job!, change.Options),
        JobCallKind.Put => calls.PutAsync(name, change.Job!, change.Options),
        JobCallKind.Debounce => Of(name).DebounceAsync(change.Job!, change.WaitMaxMs, change.Options),
        JobCallKind.Cancel => calls.DeleteAsync(name, change.Id!, change.Options),
        JobCallKind.Move => Of(name).MoveAsync(change.Id!, change.Move!, change.Options),
        JobCallKind.Run => Of(name).RunAsync(change.Id!, change.Options),
        JobCallKind.Redrive => Of(name).RedriveAsync(change.Id!, change.Options),
        JobCallKind.Replay => Of(name).ReplayAsync(change.Id!, change.Options),
        JobCallKind.GiveUp => Of(name).GiveUpAsync(change.Id!, change.Options),
        _ => throw new ArgumentOutOfRangeException(nameof(change), change.Kind, "The kind of the call is unknown."),
    };

    private async Task<JobReply> CreateIfIdleAsync(CollectionName name, JobCall change) =>
        await gate.CheckAsync() is { } refusal
            ? new JobReply { Error = refusal, Id = change.Job!.Id ?? "" }
            : await calls.CreateAsync(name, change.Job!, change.Options);

    private IJobsGrain Of(CollectionName name) => grains.Jobs(name.Database, name.Collection);
}
