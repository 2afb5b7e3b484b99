namespace TimeMachine.BenchmarkCaller;

/// <summary>A scheduler that is set up for one sample.</summary>
internal interface IProduct : IAsyncDisposable
{
    /// <summary>Stores the jobs that the sample's operation needs, and returns the operation.</summary>
    public Task<Operation> PrepareAsync();
}
