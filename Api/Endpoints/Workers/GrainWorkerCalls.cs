namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>Reaches the workers' grains from a process that is not a node.</summary>
internal sealed class GrainWorkerCalls(IGrainFactory grains) : IWorkerCalls
{
    public IWorkersGrain Of(string database) => grains.Workers(database);
}
