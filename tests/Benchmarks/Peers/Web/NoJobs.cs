namespace TimeMachine.BenchmarkWeb;

/// <summary>Drops each job, which leaves the cost of the application itself.</summary>
internal sealed class NoJobs : IJobs
{
    public static string AddTo(IServiceCollection services)
    {
        services.AddSingleton<IJobs, NoJobs>();
        return $".NET {Environment.Version}";
    }

    public Task CreateAsync(string text, DateTimeOffset due) => Task.CompletedTask;
}
