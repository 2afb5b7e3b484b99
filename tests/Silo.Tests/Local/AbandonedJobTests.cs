using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>An application has left a job in its store, and starts again in a way that would never run it.</summary>
[Extended]
public sealed class AbandonedJobTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-root-").FullName;

    private string Data => Path.Combine(_root, Path.GetFileName(_root));

    /// <summary>The same relative path, if the content root is the program's directory.</summary>
    private string BesideProgram => Path.Combine(AppContext.BaseDirectory, Path.GetFileName(_root));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        foreach (var directory in new[] { BesideProgram, _root }.Where(Directory.Exists))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Fact]
    public async Task A_start_in_the_wrong_directory_is_refused_and_creates_no_store()
    {
        await LeaveJobAsync(BesideProgram);
        await using var wrong = new LocalApplication(Data);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(wrong.StartAsync);

        Assert.Matches($"{BesideProgram}.*Unfinished jobs: 1.*TimeMachine:LocalNode:Directory", refusal.Message);
        Assert.False(Path.Exists(Data));
        await using var mended = new LocalApplication(Data, $"LocalNode:Directory={BesideProgram}");
        await mended.StartAsync();
        Assert.NotNull(await mended.Jobs.GetAsync<Greeting>("ada", Token));
    }

    [Fact]
    public async Task A_store_that_an_earlier_wrong_start_has_created_is_no_excuse()
    {
        await LeaveJobAsync(Data);
        await LeaveJobAsync(BesideProgram);
        await using var application = new LocalApplication(Data);

        await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);
    }

    [Fact]
    public async Task A_link_to_the_applications_own_store_is_no_other_store()
    {
        await LeaveJobAsync(Data);
        Directory.CreateSymbolicLink(BesideProgram, Data);
        await using var application = new LocalApplication(Data);

        await application.StartAsync();

        Assert.NotNull(await application.Jobs.GetAsync<Greeting>("ada", Token));
    }

    [Fact]
    public async Task A_new_directory_in_the_settings_is_refused_while_the_one_in_the_code_has_jobs()
    {
        await LeaveJobAsync(Data);
        await using var application = new LocalApplication(Data, $"LocalNode:Directory={Path.Combine(_root, "new")}");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains(Data, refusal.Message);
    }

    [Fact]
    public async Task A_new_directory_is_refused_while_the_old_instance_still_runs()
    {
        await LeaveJobAsync(Data);
        await using var old = new LocalApplication(Data);
        await old.StartAsync();
        await using var application = new LocalApplication(Data, $"LocalNode:Directory={Path.Combine(_root, "new")}");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Matches("Unfinished jobs: 1.*Another process is using that store", refusal.Message);
    }

    [Fact]
    public async Task A_start_during_an_unfinished_move_is_refused_and_creates_no_store()
    {
        await LeaveJobAsync(Data);
        Directory.Move(Data, Data + ".moving");
        await using var application = new LocalApplication(Data);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains("Repeat 'tm backup move'", refusal.Message);
        Assert.False(Path.Exists(Data));
    }

    [Fact]
    public async Task The_due_job_of_a_renamed_type_shows_in_the_health_of_the_node()
    {
        await using (var former = new LocalApplication(Data, AddFormerType))
        {
            await former.Jobs.ScheduleAsync(new Farewell(), TimeSpan.Zero, cancellationToken: Token);
        }

        await using var application = new LocalApplication(Data);
        await application.StartAsync();

        var health = await application.WaitForHealthAsync(HealthStatus.Degraded);
        Assert.Contains("set Name = \"abandoned-job-tests.farewell\"", health.Description);

        static void AddFormerType(IServiceCollection services) =>
            services.AddTimeMachine(_ => { }).AddJobType((Farewell job) => { });
    }

    private static async Task LeaveJobAsync(string directory)
    {
        await using var application = new LocalApplication(directory);
        await application.Jobs.ScheduleAsync(new Greeting("Ada"), TimeSpan.FromDays(1), "ada", Token);

        // A lock that a kill has left behind is no work.
        var route = (await application.Jobs.GetAsync<Greeting>("ada", Token))!.Details.Route;
        var left = new JobSpec { Id = "library", Route = route, Meta = "1", Delay = TimeSpan.FromDays(1) };
        await application.Client.Jobs("exclusive-locks").CreateAsync(left, null, Token);
    }

    private sealed record Farewell;
}
