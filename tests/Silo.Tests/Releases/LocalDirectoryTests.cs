using TimeMachine.Cli.Local;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>The directory of a local node opens after an update of the package. LocalRecorder.cs has written it.
/// </summary>
[Extended]
public sealed class LocalDirectoryTests : IDisposable
{
    /// <summary>Gives the test the recorded application's name. Under a different name, it would not be allowed to
    /// handle the recorded jobs with its own class.</summary>
    internal const string AsRecorder = "Application=Record";

    private readonly TmShell _tm = new();

    public static TheoryData<string> Releases => [.. UnpackedDirectory.Archives];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task An_application_keeps_the_jobs_schedules_and_keys_of_a_release(string release)
    {
        var directory = UnpackedDirectory.Create(release, _tm.Directory);
        var key = await File.ReadAllTextAsync(Path.Combine(directory, "key"), Token);
        var header = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);

        // A stored credential stays with its recorded address, so the recipient acts as the proxy.
        await using var recipient = await Recipient.StartAsync(port: 0, http =>
        {
            header.TrySetResult(http.Request.Headers["X-Token"]);
            return Task.CompletedTask;
        });
        var proxy = $"LocalNode:Webhooks:Proxy=http://{new Uri(recipient.Url).Authority}";
        await using var application = new LocalApplication(
            directory, AsRecorder, "LocalNode:Webhooks:AllowLoopback=true", proxy);

        await application.StartAsync();
        await application.Jobs.RunAsync<Greeting>("ada", Token);
        await application.Jobs.SchedulesOf<Greeting>().RunAsync("grace", cancellationToken: Token);
        var job = new JobSpec { Route = "hook", Meta = "1", Delay = TimeSpan.Zero };
        await application.Client.Jobs("hooks").CreateAsync(job, cancellationToken: Token);

        await application.WaitForGreetingAsync("Ada");
        await application.WaitForGreetingAsync("Grace");
        Assert.Equal("a token", await header.Task.WaitAsync(TimeSpan.FromMinutes(5), Token));
        Assert.Empty(Directory.GetFiles(directory, "cluster.db*"));
        Assert.DoesNotContain("Warning: Local node", application.Log.All);
        Assert.Equal(key, await File.ReadAllTextAsync(Path.Combine(directory, "key"), Token));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Tm_opens_the_directory_of_a_release_with_its_settings(string release)
    {
        var directory = UnpackedDirectory.Create(release, _tm.Directory);

        var database = await _tm.OutputAsync($"database get default --local '{directory}' -o json");

        Assert.Contains("777777", database, StringComparison.Ordinal);
    }
}
