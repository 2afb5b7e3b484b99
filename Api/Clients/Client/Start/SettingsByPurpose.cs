using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Keeps a tool and a test host away from the application's own jobs.</summary>
internal sealed partial class SettingsByPurpose(HostPurpose purpose, IServiceProvider services)
    : IPostConfigureOptions<TimeMachineOptions>
{
    private ILogger? _log = services.GetService<ILogger<TimeMachineClient>>();

    public void PostConfigure(string? name, TimeMachineOptions options)
    {
        if (purpose.Inspector is { } tool)
        {
            LogInspected(TakeLog(), tool);
            options.ForgetCluster();
            options.Urls.Add(InspectionHandler.Url);
            options.Handler = new InspectionHandler(tool, options.RetryClock);
            options.Gather = false;
            options.RunsJobs = false;
        }
        else if (purpose.IsTest && services.GetService<SteppedWorkers>() is null)
        {
            SpareInheritedCluster(options);
        }
    }

    private void SpareInheritedCluster(TimeMachineOptions options)
    {
        var inherited = DeveloperSettings.FindInheritedUrls(options, services.GetService<IConfiguration>());
        if (inherited.Count < options.Urls.Count)
        {
            // The configuration has joined the test's list and the developer's.
            inherited.ForEach(url => options.Urls.Remove(url));
        }
        else if (inherited.Count > 0 && !options.HasChosenRunsJobs && services.GetService<LocalNodeOffer>() is null)
        {
            LogSpared(TakeLog());
            options.RunsJobs = false;
        }
    }

    /// <summary>A host creates its options more than once, but one message is enough.</summary>
    private ILogger TakeLog() => Interlocked.Exchange(ref _log, null) ?? NullLogger.Instance;

    [LoggerMessage(
        LogLevel.Information,
        "The tool {Tool} has loaded the program only to inspect it. No job runs, and nothing is stored or declared.")]
    private static partial void LogInspected(ILogger log, string tool);

    [LoggerMessage(
        LogLevel.Warning,
        "This test host has inherited the developer's Urls, so it runs no workers and declares nothing. The jobs that "
        + "it schedules still go to that cluster. Use the test server, or set Urls or RunsJobs in the test.")]
    private static partial void LogSpared(ILogger log);
}
