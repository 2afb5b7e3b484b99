using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Collects the routes that have sent nothing since a backup began. Their overdue jobs do not count as
/// attempted. No file can show what happened after it was written, so only the operator can tell.</summary>
internal sealed class SilentRoutes(RestoreOptions options)
{
    /// <summary>A request can name at most this many routes.</summary>
    private const int CountMax = 1_000;

    private readonly ConcurrentQueue<JsonElement> _paused = [];

    private bool IsStated => options.HaveStayedPaused || options.HasStayedStopped;

    /// <summary>Counts the routes before anything is written. The file does not say to which database a paused route
    /// belongs, so those of a single database are counted only by <see cref="AddedTo"/>.</summary>
    /// <exception cref="InvalidDataException">A request cannot name that many routes.</exception>
    public void Check(BackupFile file)
    {
        var pausedCount = options.Database is null ? file.PausedRouteCount : 0;
        var activeCount = options.HasStayedStopped ? file.ActiveRoutesOf(options.Database).Count : 0;
        CheckCount(pausedCount + activeCount);
    }

    /// <summary>Explains what the options mean for overdue jobs. Returns null if no note is needed.</summary>
    public string? NoteAbout(BackupFile file)
    {
        var begun = Output.TextOfTime(file.BegunAt.ToUnixTimeMilliseconds());
        if (options.HasStayedStopped)
        {
            return $"You state that no job was sent since {begun}, so only jobs that were running count as attempted.";
        }

        if (file.PausedRouteCount == 0)
        {
            return null;
        }

        return $"{file.PausedRouteCount:N0} routes are paused in the backup. " + (options.HaveStayedPaused
            ? $"You state that they have sent nothing since {begun}, so their jobs do not count as attempted."
            : "They may have been resumed later, so their overdue jobs count as attempted, and at-most-once jobs "
                + $"become unknown.\nIf they have been paused ever since {begun}, add --stayed-paused.");
    }

    /// <summary>Adds the paused routes that a node has decoded from a page of routes.</summary>
    public void AddPaused(JsonElement routes)
    {
        foreach (var route in routes.EnumerateArray())
        {
            _paused.Enqueue(route);
        }
    }

    /// <summary>Returns the fields of a request, with the routes that the options cover.</summary>
    /// <exception cref="InvalidDataException">A request cannot name that many routes.</exception>
    public JsonObject AddedTo(JsonObject fields, BackupFile file)
    {
        if (!IsStated)
        {
            return fields;
        }

        var routes = _paused.Select(static route => JsonObject.Create(route)).ToList();
        if (options.HasStayedStopped)
        {
            var active = file.ActiveRoutesOf(options.Database);
            routes.AddRange(active.Select(static route => new JsonObject { ["db"] = route.Db, ["id"] = route.Id }));
        }

        CheckCount(routes.Count);
        var withRoutes = fields.DeepClone().AsObject();
        withRoutes["stayed_paused"] = new JsonArray([.. routes]);
        return withRoutes;
    }

    private void CheckCount(long count)
    {
        if (IsStated && count > CountMax)
        {
            var option = options.HasStayedStopped ? "--stayed-stopped" : "--stayed-paused";
            throw new InvalidDataException(
                $"{option} covers at most {CountMax:N0} routes, not {count:N0}. No job was restored. "
                + "Restore one database at a time with --db, or leave out this option.");
        }
    }
}
