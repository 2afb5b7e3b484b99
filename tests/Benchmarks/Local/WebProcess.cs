using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Local;

/// <summary>One start of the program in Peers/Web, with its node if it has one.</summary>
internal sealed class WebProcess : IDisposable
{
    private const int PollMs = 10;
    private readonly HttpClient _client;
    private readonly Application _application;
    private readonly Stopwatch _watch;

    public WebProcess(string programFile, string product, string directory, int port)
    {
        var url = $"http://127.0.0.1:{port}";
        _client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new Uri(url),
            Timeout = Loops.Patience,
        };
        _watch = Stopwatch.StartNew();
        _application = new Application([programFile, product, directory, url], StartsUs);
        Versions = _application.ReadReplyAsync();
    }

    /// <summary>Maps a job's number to its start time, in microseconds since 1970.</summary>
    public ConcurrentDictionary<long, long> StartsUs { get; } = new();

    /// <summary>The product's versions. It fails if the application ends during its start.</summary>
    public Task<string> Versions { get; }

    public double SecondsSinceStart => _watch.Elapsed.TotalSeconds;

    private int[] ProcessIds => [_application.ProcessId, .. ProcessUsage.ChildrenOf(_application.ProcessId)];

    public ProcessUsage StartUsage() => new(() => ProcessIds);

    public OwnMemory ReadMemory() => OwnMemory.Of(ProcessIds);

    /// <summary>Waits until the application has answered a request that needs no scheduler.</summary>
    public async Task WaitForAnswerAsync()
    {
        while (!await AnswersAsync())
        {
            if (Versions.IsFaulted)
            {
                throw new RunFailedException("the application has not started");
            }

            await Task.Delay(PollMs);
        }
    }

    public Task CreateAsync(long number, long dueMs) => SendAsync(HttpMethod.Post, $"/jobs/{number}/{dueMs}");

    /// <summary>Lets callers inside the application create jobs, and returns their rate.</summary>
    public async Task<double> MeasureCreatesAsync(int callerCount, TimeSpan length)
    {
        var watch = Stopwatch.StartNew();
        var count = await SendAsync(HttpMethod.Post, $"/creates/{callerCount}/{(long)length.TotalMilliseconds}");
        return long.Parse(count, CultureInfo.InvariantCulture) / watch.Elapsed.TotalSeconds;
    }

    /// <summary>Kills the application and its node, like the end of a container.</summary>
    public void Dispose()
    {
        var ids = ProcessIds;
        Array.ForEach(ids, Signals.KillGroupOf);
        _application.Dispose();
        _client.Dispose();
        SpinWait.SpinUntil(() => Array.TrueForAll(ids, ProcessUsage.HasEnded));
    }

    private async Task<bool> AnswersAsync()
    {
        try
        {
            await SendAsync(HttpMethod.Get, "/");
            return true;
        }
        catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return false;
        }
    }

    private async Task<string> SendAsync(HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, path);
        using var response = await _client.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
