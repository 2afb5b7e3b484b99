namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>The processes that keep a product's jobs.</summary>
internal interface IStore : IDisposable
{
    /// <summary>The arguments with which the application uses this store.</summary>
    public IReadOnlyList<string> Arguments { get; }

    public IEnumerable<int> ProcessIds { get; }

    /// <summary>Kills the processes of one machine, and starts them again half a second later.</summary>
    public Task KillAsync();
}
