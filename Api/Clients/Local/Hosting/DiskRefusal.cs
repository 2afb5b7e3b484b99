using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>Refuses a local node whose directory is no safe place for jobs, or whose backups would not last.
/// </summary>
/// <remarks>The application decides this, and not its node, because <c>tm</c> must still reach the jobs there.
/// </remarks>
internal static class DiskRefusal
{
    private const string Setting = $"{LocalNodeService.Section}:{DiskRisk.Setting}";

    /// <returns>Null if the node may start.</returns>
    public static string? Find(string directory, string? backups, IServiceProvider services) =>
        AcceptsRisk(services) ? null : DiskRisk.Join(FindForJobs(directory), FindForBackups(backups));

    private static string? FindForBackups(string? directory) => string.IsNullOrWhiteSpace(directory)
        ? null
        : DiskRisk.RefuseBackups(directory, ChosenSettings.BackupDirectory, $"set {Setting} to true");

    private static string? FindForJobs(string directory) =>
        DiskRisk.Find(directory) is { } risk
            ? $"The directory '{directory}' of the local node is {risk.Place}. {risk.Danger} Name a directory on a "
                + $"persistent local disk or volume in {LocalNodeService.Section}:{DirectoryChoice.Setting}. To keep "
                + "the jobs that are already stored, first copy the whole directory there. If this host has no such "
                + $"disk, run a shared node elsewhere, and set {TimeMachineOptions.Section}:Urls. If the jobs need not "
                + $"last, set {Setting} to true, or DOTNET_ENVIRONMENT to Development."
            : null;

    /// <summary>The jobs of a developer or of a test need not last.</summary>
    private static bool AcceptsRisk(IServiceProvider services) =>
        (bool.TryParse(services.GetService<IConfiguration>()?[Setting], out var isAllowed) && isAllowed)
        || services.GetService<IHostEnvironment>()?.IsDevelopment() == true
        || services.GetRequiredService<HostPurpose>().IsTest;
}
