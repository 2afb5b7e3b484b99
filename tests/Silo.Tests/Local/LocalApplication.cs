using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>An application with a local node, in this process. Its clock stands still, so its start waits for the
/// node however slow the machine is.</summary>
internal sealed class LocalApplication : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, bool> _greeted = new();
    private readonly string _directory;
    private readonly IHost _host;

    /// <param name="directory">The node's directory.</param>
    /// <param name="settings">Each is NAME=VALUE, in the section TimeMachine.</param>
    public LocalApplication(string directory, params string[] settings)
        : this(directory, static _ => { }, settings)
    {
    }

    public LocalApplication(string directory, Action<IServiceCollection> configure, params string[] settings)
    {
        _directory = directory;
        var builder = Host.CreateEmptyApplicationBuilder(new() { ContentRootPath = Path.GetDirectoryName(directory) });
        string[] defaults = ["RetryFor=00:05:00", "LocalNode:Node:AllowUnsafeDisk=true"];
        builder.Configuration.AddCommandLine([.. defaults.Concat(settings).Select(FullNameOf)]);
        builder.Logging.AddProvider(Log).SetMinimumLevel(LogLevel.Debug);
        builder.Services.AddSingleton<TimeProvider>(Time);
        builder.Services.AddHealthChecks();
        builder.Services.AddTimeMachine().UseLocalNode(Path.GetFileName(directory))
            .AddJobType((Greeting job) => { _greeted[job.Name] = true; });
        configure(builder.Services);
        _host = builder.Build();

        static string FullNameOf(string setting) => "TimeMachine:" + setting;
    }

    public AwaitedLines Log { get; } = new();

    public FakeTimeProvider Time { get; } = new();

    public IServiceProvider Services => _host.Services;

    public IJobScheduler Jobs => Services.GetRequiredService<IJobScheduler>();

    public TimeMachineClient Client => Services.GetRequiredService<TimeMachineClient>();

    public string Url => File.ReadAllText(Path.Combine(_directory, "address")).Trim();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Returns the ids of the processes that run a node on a directory.</summary>
    public static List<int> NodesOf(string directory) =>
    [
        .. Directory.GetDirectories("/proc").Where(process => VariablesOf(process).Contains(
            $"DATADIRECTORY={directory}/", StringComparison.Ordinal))
            .Select(static process => int.Parse(Path.GetFileName(process), CultureInfo.InvariantCulture)),
    ];

    public Task StartAsync() => _host.StartAsync(Token).WaitAsync(TimeSpan.FromMinutes(5));

    public Task StopAsync() => _host.StopAsync(Token);

    public void KillNode()
    {
        using var node = Process.GetProcessById(Assert.Single(NodesOf(_directory)));
        node.Kill();
    }

    public async Task WaitForGreetingAsync(string name)
    {
        for (var poll = new Poll(); !_greeted.ContainsKey(name);)
        {
            await poll.PauseAsync($"{name} was not greeted.\n{Log.All}");
        }
    }

    public async Task<HealthReportEntry> WaitForHealthAsync(HealthStatus status)
    {
        for (var poll = new Poll(); ;)
        {
            var report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Token);
            var entry = report.Entries["time-machine-node"];
            if (entry.Status == status)
            {
                return entry;
            }

            await poll.PauseAsync($"The health is {entry.Status}: {entry.Description}");
        }
    }

    public ValueTask DisposeAsync() => ((IAsyncDisposable)_host).DisposeAsync();

    private static string VariablesOf(string process)
    {
        try
        {
            return char.IsAsciiDigit(Path.GetFileName(process)[0]) ? File.ReadAllText($"{process}/environ") : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or belongs to another user.
            return "";
        }
    }
}

internal sealed record Greeting(string Name);
