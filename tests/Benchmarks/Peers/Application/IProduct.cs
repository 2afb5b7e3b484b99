namespace TimeMachine.BenchmarkApplication;

/// <summary>A scheduler whose workers pass each due job to the <see cref="Handler"/>.</summary>
internal interface IProduct
{
    /// <summary>The time after which a silent worker counts as dead. All products have longer defaults.</summary>
    public static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(5);

    public string Versions { get; }

    /// <summary>Creates one job through the product's interface, and waits until it is durable.</summary>
    public Task CreateAsync(string text, DateTimeOffset due);

    /// <summary>Stores jobs in the fastest way. This is not measured.</summary>
    public Task StoreAsync(JobSeries jobs);

    /// <summary>Removes a backlog and other remains that would slow the next measurement.</summary>
    public Task TidyAsync();
}
