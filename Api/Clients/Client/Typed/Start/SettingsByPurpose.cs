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
    /// <summary>Valid settings need an address. Nothing connects to this one.</summary>
    private const string NoCluster = "http://no-cluster.invalid";

    private const string Inherited =
        "This test host has inherited the developer's Urls, so it runs no workers, and its calls are refused. Use the "
        + "test server, or set TimeMachine:Urls in the test, for example with UseSetting.";

    private ILogger? _log = services.GetService<ILogger<TimeMachineClient>>();

    public void PostConfigure(string? name, TimeMachineOptions options)
    {
        if (purpose.Inspector is { } tool)
        {
            LogInspected(TakeLog(), tool);
            options.ForgetCluster();
            options.Urls.Add(NoCluster);
            Refuse(
                options,
                $"The tool {tool} has loaded the program only to inspect it, so no job can be stored or read. Make "
                + "this call in a BackgroundService, or skip it if Assembly.GetEntryAssembly() is that tool.");
        }
        else if (purpose.IsTest && services.GetService<SteppedWorkers>() is null)
        {
            SpareInheritedCluster(options);
        }
    }

    private static void Refuse(TimeMachineOptions options, string reason)
    {
        options.Refused = new([.. options.Urls], reason);
        options.RunsJobs = false;
    }

    private void SpareInheritedCluster(TimeMachineOptions options)
    {
        var configuration = services.GetService<IConfiguration>();
        if (options.UrlsOfApplication.Count > 0)
        {
            // A program that has its address in the code does not read this setting itself.
            DeveloperSettings.ListUrlsOfTest(configuration).Except(options.Urls).ToList().ForEach(options.Urls.Add);
        }

        var inherited = DeveloperSettings.FindInheritedUrls(options, configuration);
        if (inherited.Count < options.Urls.Count)
        {
            // The configuration has joined the test's list and the developer's.
            inherited.ForEach(url => options.Urls.Remove(url));
        }
        else if (inherited.Count > 0
            && !DeveloperSettings.AsksForWorkers(configuration)
            && services.GetService<LocalNodeOffer>() is null)
        {
            LogSpared(TakeLog());
            Refuse(options, Inherited);
        }
    }

    /// <summary>A host creates its options more than once, but one message is enough.</summary>
    private ILogger TakeLog() => Interlocked.Exchange(ref _log, null) ?? NullLogger.Instance;

    [LoggerMessage(
        LogLevel.Information,
        "The tool {Tool} has loaded the program only to inspect it. No job runs, and the client refuses each call.")]
    private static partial void LogInspected(ILogger log, string tool);

    [LoggerMessage(LogLevel.Warning, Inherited)]
    private static partial void LogSpared(ILogger log);
}
