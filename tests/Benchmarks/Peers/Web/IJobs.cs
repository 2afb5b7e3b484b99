namespace TimeMachine.BenchmarkWeb;

/// <summary>A scheduler that passes each due job to the <see cref="Handler"/>.</summary>
internal interface IJobs
{
    public static string VersionOf<T>() => typeof(T).Assembly.GetName().Version!.ToString(fieldCount: 3);

    /// <summary>Creates one job, and waits until it is stored.</summary>
    public Task CreateAsync(string text, DateTimeOffset due);
}
