using Orleans.Services;

namespace TimeMachine.Orleans;

/// <summary>Tells other silos where a silo stores its jobs.</summary>
[Alias("timemachine.store-service")]
internal interface IStoreService : IGrainService
{
    /// <inheritdoc cref="StoreService.DescribeAsync"/>
    [Alias("describe")]
    public Task<string?> DescribeStoreAsync();
}
