using System.Collections.Concurrent;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Tokens;

/// <summary>Each service reads its token from a file. Its handler prints "began", and ends when the file "end" exists.
/// A client also follows the events, and prints their states.</summary>
[Extended]
public sealed class TokenProviderTests(IssuerNode node) : IClassFixture<IssuerNode>, IAsyncLifetime
{
    private readonly TmShell _tm = new(node.Url);
    private readonly ConcurrentQueue<string> _lines = new();

    private string TokenPath => Path.Combine(_tm.Directory, "token");

    private string EndPath => Path.Combine(_tm.Directory, "end");

    public async ValueTask InitializeAsync()
    {
        await node.ResetAsync();
        await node.Issuer.SetTokenSecondsAsync(IssuerNode.ShortTokenSeconds);
        WriteToken(await node.Issuer.GetServiceTokenAsync());
        _tm.Variables["TIME_MACHINE_KEY"] = node.LongToken;
    }

    public ValueTask DisposeAsync()
    {
        _tm.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_NET_service_outlasts_a_time_without_a_valid_token()
    {
        using var stop = new CancellationTokenSource();
        using var client = new TimeMachineClient(new()
        {
            Urls = { node.Url.ToString() },
            Database = "dotnet",
            RetryFor = TimeSpan.FromMinutes(5),
            TokenProvider = token => File.ReadAllTextAsync(TokenPath, token),
        });
        var service = ServeAsync(client, stop.Token);

        await InterruptTokensAsync("dotnet", () => string.Join('\n', _lines), "event delivered");

        await stop.CancelAsync();
        await service;
    }

    [Fact]
    public Task A_TypeScript_service_outlasts_a_time_without_a_valid_token()
    {
        Programs.RequireTypeScriptClient();
        return RunScriptAsync("node", "service.mjs");
    }

    [Fact]
    public Task A_Python_service_outlasts_a_time_without_a_valid_token()
    {
        Programs.Require("python3");
        return RunScriptAsync("python3", "service.py");
    }

    [Fact]
    public async Task A_worker_of_tm_outlasts_a_time_without_a_valid_token()
    {
        const string Handler = "echo began; until [ -e ~/end ]; do sleep 0.1; done; echo finished";
        using var worker = _tm.Start($"work tm r --slots 2 --token-file ~/token -- sh -c '{Handler}'");

        await InterruptTokensAsync("tm", () => worker.Output, "finished");
    }

    private static async Task WaitForAsync(Func<string> output, string part)
    {
        for (var poll = new Poll(); !output().Contains(part, StringComparison.OrdinalIgnoreCase);)
        {
            await poll.PauseAsync(output());
        }
    }

    private async Task RunScriptAsync(string program, string script)
    {
        var path = Path.Combine(Repository.Root, "tests/Silo.Tests/Tokens", script);
        using var service = new ChildProcess(
            program,
            [path, node.Url.ToString(), program, TokenPath, EndPath],
            new Dictionary<string, string> { ["PYTHONPATH"] = Path.Combine(Repository.Root, "Api/Clients/Python") });
        await InterruptTokensAsync(program, () => service.Output, "event delivered");
    }

    private async Task InterruptTokensAsync(string database, Func<string> output, string lastLine)
    {
        await _tm.OutputAsync($"route set {database} r --pull --lease 5m");
        await _tm.OutputAsync($"job create {database} c --id a --route r --in 0s");
        for (var poll = new Poll(); !output().Contains("began", StringComparison.Ordinal);)
        {
            WriteToken(await node.Issuer.GetServiceTokenAsync());
            await poll.PauseAsync(output());
        }

        await WaitForAsync(output, "No access token is available");
        await File.WriteAllTextAsync(EndPath, "");
        await WaitForAsync(output, "finished");
        WriteToken(node.LongToken);

        await node.WaitForAsync($"/job/{database}/c/a", "\"state\":\"delivered\"");
        await WaitForAsync(output, lastLine);
        Assert.Single(output().Split('\n'), "began");
        Assert.DoesNotContain("eyJhbGci", output(), StringComparison.Ordinal);
    }

    private async Task ServeAsync(TimeMachineClient client, CancellationToken stop)
    {
        var cursor = await client.GetEventCursorAsync(cancellationToken: stop);
        var options = new WorkerOptions { OnError = (text, error) => _lines.Enqueue($"{text} {error}") };
        var worker = client.Worker("r", options).RunAsync(HandleAsync, stop);
        var events = client.EventsAsync(cursor: cursor, cancellationToken: stop);
        await events.FirstAsync(static change => change.Job?.State == JobState.Succeeded, stop);
        _lines.Enqueue("event delivered");
        await worker;
    }

    private async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        _lines.Enqueue("began");
        for (var poll = new Poll(); !File.Exists(EndPath);)
        {
            await poll.PauseAsync("The test has not ended the job.");
        }

        _lines.Enqueue("finished");
        return JobOutcome.Done;
    }

    private void WriteToken(string token)
    {
        File.WriteAllText(TokenPath + ".new", token + "\n");
        File.Move(TokenPath + ".new", TokenPath, overwrite: true);
    }
}
