namespace TimeMachine.BenchmarkSilo;

/// <summary>A grain with one deadline. Its key is a number.</summary>
public interface IAuction : IGrainWithStringKey
{
    public Task PingAsync();

    public Task SetAsync(DateTimeOffset due);

    /// <summary>Fails if the grain has no deadline.</summary>
    public Task ReadAsync();

    public Task CancelAsync();
}
