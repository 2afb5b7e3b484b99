using System.ComponentModel.DataAnnotations;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Checks what a start needs, and a running node does without. <c>may-stop</c> and drains use the result.
/// </summary>
/// <remarks>The settings are not read again, because they may already be those of the next version.</remarks>
internal static class StartObstacles
{
    public static void AddTo(IServiceCollection services, SiloSettings settings)
    {
        services.AddSingleton<StartCheck>(static found => found.GetRequiredService<SqlRepairLoop>().FindObstacle);
        services.AddSingleton<StartCheck>(() => FindInFiles(settings)?.TrimEnd('.'));
    }

    private static string? FindInFiles(SiloSettings settings)
    {
        var node = settings.Node;
        try
        {
            settings.Encryption.ReadKeys();
            var zones = new ValidationContext(node) { MemberName = nameof(node.TimeZoneFile) };
            return node.TimeZoneFile.Length == 0 || Validator.TryValidateProperty(node.TimeZoneFile, zones, null)
                ? WritableDirectories.FindProblem(node)
                : $"the time-zone file '{node.TimeZoneFile}' cannot be used";
        }
        catch (Exception error) when (error is BadSettingsException or IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }
}
