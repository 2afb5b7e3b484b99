using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Resumes the routes that were active in a backup, and that a restore, a fill or a repair has paused.
/// </summary>
/// <param name="session">The running command.</param>
/// <param name="file">The backup.</param>
/// <param name="database">The only database to resume; null for all.</param>
internal sealed class ResumeRun(Session session, BackupFile file, string? database)
{
    public async Task<int> RunAsync()
    {
        var routes = file.ActiveRoutesOf(database);
        if (database is not null && routes.Count == 0)
        {
            throw new InvalidDataException($"The backup has no active route of a database '{database}'.");
        }

        var (resumedCount, refusedCount) = await ResumeAsync();
        session.Output.WriteResult(
            $"resumed: {Plural.Of(resumedCount, "route")}",
            Output.ElementOf(new JsonObject { ["routes"] = resumedCount }));
        return refusedCount == 0 ? ExitStatus.Done : ExitStatus.Refused;
    }

    /// <returns>The number of routes that were resumed, and of those that are gone.</returns>
    private async Task<(int ResumedCount, int RefusedCount)> ResumeAsync()
    {
        var client = await session.PatientClientAsync();
        if (await new RestoreTarget(session, client, file).IsMarkedAsync())
        {
            throw new InvalidDataException("The restore of this backup is incomplete. Repeat it first.");
        }

        var (resumedCount, refusedCount) = (0, 0);
        foreach (var (db, id) in file.ActiveRoutesOf(database))
        {
            try
            {
                resumedCount += await TryResumeAsync(client, db, id) ? 1 : 0;
            }
            catch (TimeMachineException refusal) when (refusal.Error.Status is 404 or 409)
            {
                session.Note($"Route {db}/{id} was not resumed: {refusal.Message}");
                refusedCount++;
            }
        }

        return (resumedCount, refusedCount);
    }

    private async Task<bool> TryResumeAsync(TimeMachineClient client, string db, string id)
    {
        var path = RestPath.Of("route", db, id);
        var route = await session.SendAsync(new(HttpMethod.Get, path), client);
        if (!route.GetProperty("paused").GetBoolean())
        {
            return false;
        }

        if (!route.TryGetProperty("paused_by_restore", out _)
            || !await RouteResume.TryAsync(session, client, path, route.GetProperty("version").GetInt64()))
        {
            var command = session.Suggest($"tm route resume {db} {id}");
            session.Note($"Route {db}/{id} stays paused, because an operator may have paused it. "
                + $"To resume it: {command}");
            return false;
        }

        session.Note($"Route {db}/{id} is resumed.");
        return true;
    }
}
