using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>A release has repaired a local node, and filled its loss from a backup. See record_data.py.</summary>
[Extended]
public sealed class RepairedDirectoryTests : IDisposable
{
    private readonly TmShell _tm = new();

    public static TheoryData<string> Releases => [.. UnpackedDirectory.RepairedArchives];

    public void Dispose() => _tm.Dispose();

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_fill_of_a_release_is_remembered_and_its_job_stays_in_doubt(string release)
    {
        var directory = UnpackedDirectory.Create(release, _tm.Directory);
        await using var application = new LocalApplication(directory, LocalDirectoryTests.AsRecorder);
        await application.StartAsync();
        var local = $"--local '{directory}'";

        var fill = await _tm.OutputAsync($"backup restore '{directory}/backup' --fill {local} -o table");
        var inDoubt = await _tm.OutputAsync($"job search default --reason in_doubt {local} -o json");

        Assert.Contains("has already filled the losses", fill, StringComparison.Ordinal);
        Assert.Contains("\"ada\"", inDoubt, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task An_option_that_a_release_has_recorded_is_reset_when_the_code_drops_it(string release)
    {
        var directory = UnpackedDirectory.Create(release, _tm.Directory);
        var routeOfRelease = await _tm.OutputAsync($"route get default greeting --local '{directory}' -o json");
        await using var application = new LocalApplication(directory, LocalDirectoryTests.AsRecorder);

        await application.StartAsync();

        Assert.Matches("\"attempts_max\": ?1,", routeOfRelease);
        var routes = application.Client.Routes();
        var token = TestContext.Current.CancellationToken;
        for (var poll = new Poll(); (await routes.GetAsync("greeting", token))!.Spec.AttemptsMax == 1;)
        {
            await poll.PauseAsync($"The option was not reset.\n{application.Log.All}");
        }
    }
}
