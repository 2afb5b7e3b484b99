using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Deploy;

/// <summary>The scripts on a cluster of three processes, as a reader of README runs them.</summary>
[Extended]
public sealed class ClusterTests : IDisposable
{
    private static readonly string EncryptionKey = Convert.ToBase64String(new byte[32]);
    private static readonly string Configuration =
        new DirectoryInfo(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar)).Name;

    private static readonly string[] Nodes = ["node1", "node2", "node3"];

    private readonly string _data = Directory.CreateTempSubdirectory("time-machine-cluster-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public async Task Three_nodes_are_created_deliver_each_job_once_and_stop()
    {
        try
        {
            var saved = Path.Combine(_data, "saved.key");
            await File.WriteAllTextAsync(saved, EncryptionKey, TestContext.Current.CancellationToken);
            var created = await RunAsync("create-cluster.sh", 0, "3", "--no-build", "--encryption-key", saved);
            File.Delete(saved);
            AssertSays("3 nodes are ready:", created);
            var demo = await RunAsync("demo.sh", 0, "--jobs", "200", "--within-seconds", "4");
            AssertSays("200 of 200 delivered once", demo);
            await PasteCommandsAsync(demo);
            AssertSays("0 without a leader", await RunAsync("check-health.sh", 0, "3"));
            await BackUpAndRestoreAsync();
        }
        finally
        {
            await RunAsync("stop-cluster.sh", 0);
        }

        AssertPrivate(_data);
        AssertSays("did not respond", await RunAsync("check-health.sh", 1));
        Assert.All(
            Nodes,
            node => Assert.Contains(
                $"Node {node} has stopped with status 0",
                File.ReadAllText(Path.Combine(_data, node, "node.log")),
                StringComparison.Ordinal));
    }

    private async Task BackUpAndRestoreAsync()
    {
        var file = Path.Combine(_data, "demo.backup");
        AssertSays("backup: ", await RunAsync("backup.sh", 0, file));
        AssertSays("The cluster is not empty", await RunAsync("restore.sh", 1, file, "--overdue", "send"));
        AssertSays("3 routes;", await RunAsync("restore.sh", 0, file, "--db", "demo", "--replace-routes"));
        AssertSays("resumed: 3 routes", await RunAsync("restore.sh", 0, "--resume", file));
        AssertSays("no active route", await RunAsync("restore.sh", 1, "--resume", file, "--db", "typo"));
        await ShellAsync(0, $"curl -fH @{_data}/key -X DELETE localhost:28001/route/demo/hook?force=true");
        AssertSays("resumed: 0 routes", await RunAsync("restore.sh", 1, "--resume", file));
        AssertSays("is a pipe", await ShellAsync(1, $"'{Repository.Root}/deploy/restore.sh' <(cat {file}) --merge"));
        AssertSays(EncryptionKey, await RunAsync("backup.sh", 0, "--encryption-key"));
        await File.AppendAllTextAsync(file, "{}");
        AssertSays("is incomplete or was changed", await RunAsync("restore.sh", 1, file, "--merge"));
    }

    /// <summary>Runs the commands that the demo prints, as a reader does, and waits until their webhook is printed.
    /// </summary>
    private async Task PasteCommandsAsync(string demo)
    {
        var commands = demo.Split('\n').Where(line => line.StartsWith("curl ", StringComparison.Ordinal)).ToList();
        Assert.Equal(2, commands.Count);
        var withDefaultPorts = demo.Replace(":28001", ":8001", StringComparison.Ordinal)
            .Replace(":28900", ":9000", StringComparison.Ordinal)
            .Replace($"@{_data}/key", "@data/key", StringComparison.Ordinal);
        var readme = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "README.md"));
        var block = readme.Split("```").Single(static text => text.Contains("-H @data/key", StringComparison.Ordinal));
        Assert.Contains(block.Trim(), withDefaultPorts, StringComparison.Ordinal);
        var wait = $"until grep 'signature valid, body {{\"order\":42}}' {_data}/recipient.log; do sleep 0.1; done";
        await ShellAsync(0, string.Join('\n', [.. commands, wait]));
    }

    private async Task<string> ShellAsync(int status, string commands)
    {
        using var shell = new ChildProcess("bash", ["-ec", commands], Variables());
        Assert.True(await shell.StatusAsync() == status, shell.Output);
        return shell.Output;
    }

    /// <summary>Checks that no other user of the machine can read what a node wrote.</summary>
    private static void AssertPrivate(string data)
    {
        const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        var files = Directory.EnumerateFileSystemEntries(data, "*", SearchOption.AllDirectories)
            .Where(path => path.StartsWith($"{data}/node", StringComparison.Ordinal)
                || path.StartsWith($"{data}/cluster.", StringComparison.Ordinal)
                || path == $"{data}/key")
            .Where(path => !path.EndsWith(".pid", StringComparison.Ordinal)).ToList();
        Assert.InRange(files.Count, 50, 100_000);
        Assert.All(files, path => Assert.True(
            OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & Others) == 0, path));
    }

    private static void AssertSays(string text, string output) =>
        Assert.Contains(text, output, StringComparison.Ordinal);

    private async Task<string> RunAsync(string script, int status, params string[] args)
    {
        using var run = new ChildProcess(Path.Combine(Repository.Root, "deploy", script), args, Variables());
        var ended = await run.StatusAsync();
        Assert.True(ended == status, $"{script} ended with {ended}:\n{run.Output}");
        return run.Output;
    }

    private Dictionary<string, string> Variables() => new()
    {
        ["TIME_MACHINE_DATA"] = _data,
        ["TIME_MACHINE_CONFIGURATION"] = Configuration,
        ["TIME_MACHINE_REST_PORT"] = "28001",
        ["TIME_MACHINE_SILO_PORT"] = "28111",
        ["TIME_MACHINE_GATEWAY_PORT"] = "28301",
        ["TIME_MACHINE_RECIPIENT_PORT"] = "28900",
        ["TIMEMACHINE_NODE__VNODES"] = "8",
        ["TIMEMACHINE_LOG__SEGMENTMIB"] = "1",
        ["TIMEMACHINE_LOG__SEGMENTSMAX"] = "64",
        ["TIMEMACHINE_LOG__RESERVEMIB"] = "8",
        ["TIMEMACHINE_LOG__RETAINMIB"] = "16",
        ["TIMEMACHINE_LOG__BATCHMIB"] = "1",
    };
}
