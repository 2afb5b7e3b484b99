using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A <see cref="BusyApplication"/> with its own network, process ids and mounts.</summary>
internal sealed class Container : IDisposable
{
    private static readonly string[] Namespaces =
        ["--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

    private readonly string _records;

    /// <param name="volume">The directory that the containers share.</param>
    /// <param name="name">Names the records beside the volume, and the path at which it is mounted.</param>
    public Container(string volume, string name)
    {
        _records = Path.Combine(Path.GetDirectoryName(volume)!, name);
        var mount = Directory.CreateDirectory(_records + ".mount").FullName;
        const string Script = "ip link set lo up && mount --bind \"$0\" \"$1\" && shift && exec dotnet \"$@\"";
        var program = typeof(Container).Assembly.Location;
        Process = Run("bash", "-c", Script, volume, mount, program, BusyApplication.Option, mount, _records);
    }

    public ChildProcess Process { get; }

    public string[] Accepted => Read(".accepted");

    public string[] Ran => Read(".ran");

    public static async Task RequireAsync()
    {
        Suite.Require(OperatingSystem.IsLinux(), "It needs Linux.");
        using var trial = Run("ip", "link", "set", "lo", "up");
        Suite.Require(await trial.StatusAsync() == 0, $"It needs namespaces and the program ip: {trial.Output}");
    }

    /// <summary>Waits until it has scheduled and run some more jobs.</summary>
    public async Task WaitForProgressAsync()
    {
        var acceptedGoal = Accepted.Length + 40;
        var ranGoal = Ran.Length + 1;
        for (var poll = new Poll(); Accepted.Length < acceptedGoal || Ran.Length < ranGoal;)
        {
            Assert.False(Process.HasEnded, Process.Output);
            await poll.PauseAsync($"The application makes no progress.\n{Process.Output}");
        }
    }

    public async Task StopAsync()
    {
        await File.WriteAllTextAsync(_records + ".stop", "");
        Assert.True(await Process.StatusAsync() == 0, Process.Output);
    }

    public void Dispose() => Process.Dispose();

    private static ChildProcess Run(params string[] command) =>
        new("unshare", [.. Namespaces, .. command], new Dictionary<string, string>());

    /// <summary>The last line may be incomplete.</summary>
    private string[] Read(string kind) =>
        File.Exists(_records + kind) ? File.ReadAllText(_records + kind).Split('\n')[..^1] : [];
}
