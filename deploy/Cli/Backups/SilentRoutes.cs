using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Collects the paused routes that have sent nothing since a backup began. Their overdue jobs do not count as
/// attempted. No file can show what happened after it was written, so only the operator can tell.</summary>
internal sealed class SilentRoutes(RestoreOptions options)
{
    /// <summary>A request can name at most this many routes.</summary>
    private const int CountMax = 1_000;

    private readonly ConcurrentQueue<JsonElement> _paused = [];

    /// <summary>Counts the routes before anything is written. The file does not say to which database a paused route
    /// belongs, so those of a single database are counted only by <see cref="AddedTo"/>.</summary>
    /// <exception cref="InvalidDataException">A request cannot name that many routes.</exception>
    public void Check(BackupFile file) => CheckCount(options.Database is null ? file.PausedRouteCount : 0);

    /// <summary>Explains what the options mean for overdue jobs. Returns null if no note is needed.</summary>
    public string? NoteAbout(BackupFile file)
    {
        if (options.HasStayedStopped || file.PausedRouteCount == 0)
        {
            return null;
        }

        var begun = Output.TextOfTime(file.BegunAt.ToUnixTimeMilliseconds());
        return $"{file.PausedRouteCount:N0} routes are paused in the backup. " + (options.HaveStayedPaused
            ? $"You state that they have sent nothing since {begun}, so their jobs do not count as attempted."
            : "They may have been resumed later, so their overdue jobs count as attempted, and at-most-once jobs "
                + $"become unknown.\nIf they have been paused ever since {begun}, add --stayed-paused.");
    }

    /// <summary>Adds the paused routes that a node has decoded from a page.</summary>
    public void Add(JsonElement response)
    {
        if (response.TryGetProperty("paused_routes", out var routes))
        {
            routes.EnumerateArray().ToList().ForEach(_paused.Enqueue);
        }
    }

    /// <summary>Returns the fields of a request, with the routes that the option covers.</summary>
    /// <exception cref="InvalidDataException">A request cannot name that many routes.</exception>
    public JsonObject AddedTo(JsonObject fields)
    {
        if (!options.HaveStayedPaused)
        {
            return fields;
        }

        CheckCount(_paused.Count);
        var withRoutes = fields.DeepClone().AsObject();
        withRoutes["stayed_paused"] = new JsonArray([.. _paused.Select(static route => JsonObject.Create(route))]);
        return withRoutes;
    }

    private void CheckCount(long count)
    {
        if (options.HaveStayedPaused && count > CountMax)
        {
            throw new InvalidDataException(
                $"--stayed-paused covers at most {CountMax:N0} routes, not {count:N0}. No job was restored. "
                + "Leave out this option.");
        }
    }
}
