using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>The offline commands of <c>tm</c>, on a log that is larger than their memory.</summary>
[Extended]
public sealed class LargeLogTests : IDisposable
{
    private const int MemoryMib = 512;
    private readonly NodePlace _place = new();

    private string Log => Path.Combine(_place.Path, _place.Name, "raft");

    public void Dispose() => _place.Dispose();

    [Fact]
    public async Task A_check_and_a_repair_fit_into_the_memory_of_the_node()
    {
        Suite.Require(OperatingSystem.IsLinux(), "Only Linux maps the log.");
        await using (var node = new RunningNode(_place))
        {
            await node.WaitUntilReadyAsync();
        }

        AddFreeSlots(mib: MemoryMib * 3 / 2);
        File.Delete(Path.Combine(_place.DataDirectory, "identity"));

        await RunAsync("verify", Log);
        Assert.Contains("nothing was lost", await RunAsync("repair"));
    }

    private async Task<string> RunAsync(params string[] command)
    {
        // This limit counts private memory, and no mapped file.
        var script = $"ulimit -d {MemoryMib << 10} && exec dotnet \"$0\" node \"$@\"";
        var settings = _place.Args().Select(static argument => argument[2..].Split('=', 2)).ToDictionary(
            static setting => $"TIMEMACHINE_{setting[0].Replace(":", "__")}", static setting => setting[1]);
        using var tm = new ChildProcess(
            "bash", ["-c", script, Programs.Built("TimeMachine.Cli"), .. command], settings);
        Assert.True(await tm.StatusAsync() == 0, tm.Output);
        return tm.Output;
    }

    private void AddFreeSlots(int mib)
    {
        var first = Directory.GetFiles(Log, "*.log").Length;
        foreach (var slot in Enumerable.Range(first, mib))
        {
            using var file = File.Create(Path.Combine(Log, $"{slot:D5}.log"));
            file.SetLength(1 << 20);
        }
    }
}
