using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>Warns in the log and in the health check if a local node's directory is no safe place for jobs.</summary>
internal sealed partial class DiskWarning(string directory, IServiceProvider services)
{
    private const string Setting = $"{LocalNodeService.Section}:{DiskRisk.Setting}";

    private readonly Lazy<string?> _text = new(() => IsWanted(services) ? Describe(directory) : null);

    public void Log(ILogger log)
    {
        if (_text.Value is { } text)
        {
            LogRisk(log, text);
        }
    }

    /// <summary>Returns a check that adds the warning to another one. A healthy result becomes degraded.</summary>
    public IHealthCheck AddTo(IHealthCheck check) => _text.Value is { } text ? new WarningCheck(check, text) : check;

    /// <summary>The jobs of a test need not last. The node itself refuses a malformed value of the setting.</summary>
    private static bool IsWanted(IServiceProvider services)
    {
        var isAllowed = bool.TryParse(services.GetService<IConfiguration>()?[Setting], out var value) && value;
        return !isAllowed && !services.GetRequiredService<HostPurpose>().IsTest;
    }

    private static string? Describe(string directory) => DiskRisk.Find(directory) is { } risk
        ? $"The directory '{directory}' of the local node is {risk.Place}. {risk.Danger} Move it to a persistent "
            + $"local disk or volume, and name it in {LocalNodeService.Section}:{DirectoryChoice.Setting}. If this "
            + $"host has none, run a shared node elsewhere, and set {TimeMachineOptions.Section}:Urls. To accept the "
            + $"risk, set {Setting} to true."
        : null;

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private static partial void LogRisk(ILogger log, string warning);

    private sealed class WarningCheck(IHealthCheck inner, string warning) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            var result = await inner.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
            var status = result.Status == HealthStatus.Healthy ? HealthStatus.Degraded : result.Status;
            return new(status, $"{result.Description} {warning}".TrimStart(), result.Exception, result.Data);
        }
    }
}
