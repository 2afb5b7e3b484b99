using Orleans.Services;

namespace TimeMachine.Orleans;

/// <summary>Tells other silos where a silo stores its jobs.</summary>
[Alias("timemachine.store-service")]
internal interface IStoreService : IGrainService
{
    /// <summary>Responds at once, even if the store does not.</summary>
    [Alias("ping")]
    public Task PingAsync();

    /// <inheritdoc cref="StoreService.DescribeAsync"/>
    [Alias("describe")]
    public Task<string?> DescribeStoreAsync();
}
