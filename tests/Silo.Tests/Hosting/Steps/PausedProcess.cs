using System.Net;
using System.Net.Sockets;
using TimeMachine.Silo.Membership;
using TimeMachine.Storage.Files;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>The test's side of a <see cref="PausingNode"/>.</summary>
internal sealed class PausedProcess : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>The process lives for seconds, so optimizing its code would only cost CPU.</summary>
    private static readonly Dictionary<string, string> Variables = new()
    {
        ["DOTNET_TC_CallCounting"] = "0",
        ["DOTNET_TieredPGO"] = "0",
    };

    private readonly TcpListener _listener = new(IPAddress.Loopback, port: 0);
    private readonly NodePlace _place;
    private readonly ChildProcess _process;
    private StreamReader? _reports;
    private StreamWriter? _orders;

    public PausedProcess(NodePlace place, PausingNode.Closing closing, params string[] more)
    {
        _place = place;
        _listener.Start();
        var program = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.Tests.dll");
        var port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        var settings = place.Args([StoredJobs.AllowLoopback, $"--Listen:LinkPort={LinkPort}", .. more]);
        _process = new ChildProcess(
            "dotnet", [program, PausingNode.Option, $"{port}", $"{closing}", .. settings], Variables);
    }

    public string Output => _process.Output;

    public bool HasEnded => _process.HasEnded;

    private int LinkPort => _place.Ports[^1] + 1;

    /// <summary>Waits for the next pause, which must be the expected one.</summary>
    public async Task ExpectAsync(string pause)
    {
        if (_reports is null)
        {
            var stream = new NetworkStream(await _listener.AcceptSocketAsync().WaitAsync(Patience), ownsSocket: true);
            _reports = new StreamReader(stream);
            _orders = new StreamWriter(stream) { AutoFlush = true };
        }

        var found = await _reports.ReadLineAsync().WaitAsync(Patience);
        Assert.True(found == pause, $"The node reported '{found}' instead of '{pause}':\n{Output}");
    }

    /// <summary>Ends the pause.</summary>
    public Task OrderAsync(PausingNode.Order order) => _orders!.WriteLineAsync($"{order}");

    public Task TerminateAsync() => _process.TerminateAsync();

    /// <summary>Checks that the node has freed its ports and locks by itself, and then lets its process exit.</summary>
    public async Task AssertEndsWithAsync(int status)
    {
        await ExpectAsync("ended");
        foreach (var port in _place.Ports.Append(LinkPort))
        {
            var state = await SiloPort.ProbeAsync(new IPEndPoint(IPAddress.Loopback, port), CancellationToken.None);
            Assert.False(state is PortState.Open or PortState.Dropped, $"Port {port} accepts connections.");
        }

        DirectoryLock.Take(_place.DataDirectory, Path.Combine(_place.Path, _place.Name, "raft")).Dispose();
        await AssertExitsWithAsync(status);
    }

    /// <summary>Ends the last pause.</summary>
    public async Task AssertExitsWithAsync(int status)
    {
        await OrderAsync(PausingNode.Order.Continue);
        var found = await _process.StatusAsync();
        Assert.True(found == status, $"The exit status is {found} instead of {status}:\n{Output}");
    }

    public void Dispose()
    {
        _process.Dispose();
        _reports?.Dispose();
        _listener.Dispose();
    }
}
