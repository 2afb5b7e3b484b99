using System.Data.Common;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Prints the keys that decrypt the credentials of routes. Keep them with each backup.</summary>
public static class RouteKeyCommand
{
    /// <summary>Prints the keys in the format of <c>Encryption:KeyFile</c>, and returns the exit status. The arguments
    /// select the settings, as for a node.</summary>
    public static async Task<int> RunAsync(IReadOnlyList<string> args, TextWriter output, TextWriter errors)
    {
        try
        {
            var settings = SettingsReader.Read(args);
            var sql = new SqlDatabase(settings.Sql);
            if (sql.FilePath is { } file && !File.Exists(file))
            {
                await errors.WriteLineAsync($"There is no cluster in {file}. Give a node's settings with --config.");
                return SiloProcess.Failed;
            }

            var stored = await new SqlSecrets(sql).ReadAsync(
                settings.Cluster.Id, ClusterSecret.RouteKeyName, CancellationToken.None)
                ?? throw new BadSettingsException($"The SQL database has no cluster '{settings.Cluster.Id}'.");
            foreach (var key in (byte[][])[.. settings.Encryption.ReadKeys(), stored])
            {
                await output.WriteLineAsync(Convert.ToBase64String(key));
            }

            return SiloProcess.Stopped;
        }
        catch (BadSettingsException found)
        {
            await errors.WriteLineAsync(found.Message);
            return SiloProcess.BadConfiguration;
        }
        catch (DbException error)
        {
            await errors.WriteLineAsync($"The SQL database of the cluster cannot be read: {error.Message}");
            return SiloProcess.Failed;
        }
    }
}
