using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Reminders;

/// <summary>A process of <c>tests/ReminderSilo</c>, which keeps its ports when it restarts.</summary>
internal sealed class ApplicationSilo(string connectionString, string nodeUrl) : IDisposable
{
    private const string Ready = "The silo is ready.";

    private readonly int _port = FreePorts.First();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = TimeSpan.FromMinutes(30),
    };

    private ChildProcess? _process;

    private string Url => $"http://127.0.0.1:{_port + 1}";

    /// <summary>Stops the silo in order if it runs, and starts it with other providers of reminders.</summary>
    /// <param name="providers"><c>orleans</c>, <c>both</c> or <c>ours</c>.</param>
    public async Task DeployAsync(string providers)
    {
        if (_process is { HasEnded: false })
        {
            await _process.TerminateAsync();
            await _process.StatusAsync();
        }

        _process?.Dispose();
        _process = new ChildProcess(
            Programs.Built("TimeMachine.ReminderSilo"),
            [
                $"--Providers={providers}", $"--Port={_port}", $"--urls={Url}", $"--TimeMachine:Urls:0={nodeUrl}",
                $"--Sql={connectionString};Maximum Pool Size=12", "--Logging:LogLevel:Default=Critical",
            ]);
        await Task.WhenAny(_process.WaitForOutputAsync(Ready), _process.StatusAsync());
        Assert.True(_process.Output.Contains(Ready, StringComparison.Ordinal), _process.Output);
    }

    public Task KillAsync() => _process!.KillTreeAsync();

    public Task<HttpResponseMessage> SendAsync(string command) =>
        _http.PostAsync(new Uri($"{Url}/{command}"), null, TestContext.Current.CancellationToken);

    /// <summary>Repeats a command until it succeeds, because calls of grains can fail after a restart.</summary>
    public async Task RunAsync(string command)
    {
        for (var poll = new Poll(); ;)
        {
            using var response = await SendAsync(command);
            if (response.IsSuccessStatusCode)
            {
                return;
            }

            await poll.PauseAsync($"'{command}' keeps failing. {_process!.Output}");
        }
    }

    public void Dispose()
    {
        _process?.Dispose();
        _http.Dispose();
    }
}
