using TimeMachine.Grains.Offline;
using TimeMachine.StorageFaults;

namespace TimeMachine.Storage.Tests.Offline;

/// <summary>The program's commands over the log of a real node, running or not.</summary>
public sealed class LogCommandTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-offline-").FullName;

    private string Log => Path.Combine(_directory, "raft");

    [Fact]
    public void The_log_of_a_node_that_runs_is_told_and_is_well()
    {
        using var node = new DiskNode(_directory, life: 1);
        node.RunUntil(node.IsReady);

        var (status, told) = Run(LogCommands.Inspect);

        Assert.Equal(0, status);
        Assert.Contains("00000.log        1  used", told, StringComparison.Ordinal);
        Assert.EndsWith("all is well\n", told, StringComparison.Ordinal);
    }

    [Fact]
    public void A_flipped_bit_on_the_disk_changes_the_exit_status()
    {
        using (var node = new DiskNode(_directory, life: 1))
        {
            node.RunUntil(node.IsReady);
        }

        Assert.Equal((0, "all is well\n"), Run(LogCommands.Verify));
        using (var file = File.OpenHandle(Path.Combine(Log, "00000.log"), FileMode.Open, FileAccess.Write))
        {
            RandomAccess.Write(file, "x"u8, 300);
        }

        Assert.Equal(
            (1, "BAD slot 0 offset 300: the padding behind the segment's header is not zero\n"),
            Run(LogCommands.Verify));
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private (int Status, string Told) Run(Func<string, TextWriter, int> command)
    {
        var told = new StringWriter();
        return (command(Log, told), told.ToString());
    }
}
