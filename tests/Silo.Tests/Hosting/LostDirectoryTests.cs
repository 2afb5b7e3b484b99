using System.Text.Json;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>The only node of a cluster says what to do when its directories are gone.</summary>
[Extended]
public sealed class LostDirectoryTests : IDisposable
{
    private readonly NodePlace _place = new();

    private string Home => Path.Combine(_place.Path, _place.Name);

    public void Dispose() => _place.Dispose();

    [Fact]
    public async Task Without_both_directories_it_starts_only_with_an_empty_database()
    {
        await RunAsync();
        Directory.Delete(Path.Combine(Home, "data"), recursive: true);
        Directory.Delete(Path.Combine(Home, "raft"), recursive: true);

        string[] refusals = [await RefusalAsync(_place.Args()), await RefusalAsync(_place.Args())];

        Assert.All(refusals, static refusal => Assert.Contains("start with an empty SQL database", refusal));
        Array.ForEach(Directory.GetFiles(Home, "cluster.db*"), File.Delete);
        await RunAsync();
    }

    [Fact]
    public async Task Without_its_log_it_names_the_repair_with_the_settings_file_if_that_finds_the_node()
    {
        var file = Path.Combine(_place.Path, "settings.json");
        var settings = _place.Args().Select(static arg => arg[2..].Split('=', 2))
            .ToDictionary(static arg => "TimeMachine:" + arg[0], static arg => arg[1]);
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(settings), TestContext.Current.CancellationToken);
        await RunAsync();
        Directory.Delete(Path.Combine(Home, "raft"), recursive: true);

        Assert.Contains($"tm node repair --config {file}", await RefusalAsync([$"--config={file}"]));
        Assert.DoesNotContain("--config", await RefusalAsync(_place.Args($"--config={file}")));
    }

    private async Task RunAsync()
    {
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
    }

    private static async Task<string> RefusalAsync(List<string> args)
    {
        using var node = new ChildProcess("TimeMachine.Silo.dll", args);
        Assert.Equal(SiloProcess.NeedsDecision, await node.StatusAsync());
        return node.Output;
    }
}
