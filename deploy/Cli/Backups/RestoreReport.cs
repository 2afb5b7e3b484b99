using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Adds up the responses of a restore or a fill, and names the decisions that are left to the operator.
/// </summary>
/// <param name="session">The running command.</param>
/// <param name="database">The only database that is restored; null for all.</param>
internal sealed class RestoreReport(Session session, string? database)
{
    private const int NamesShownMax = 50;
    private static readonly string[] Lists =
        ["paused", "paused_without_route", "paused_again", "different", "restored_lanes", "different_lanes"];

    private readonly ConcurrentDictionary<string, long> _counts = new();
    private readonly ConcurrentQueue<(string List, JsonElement Record)> _records = new();

    /// <summary>A text such as "3 jobs (2 in doubt), 1 schedule, 0 routes".</summary>
    public string Summary => $"{Plural.Of(CountOf("jobs"), "job")} ({CountOf("in_doubt"):N0} in doubt), "
        + $"{Plural.Of(CountOf("schedules"), "schedule")}, {Plural.Of(CountOf("routes"), "route")}";

    /// <summary>The schedules that had lost their route in the backup. No command is suggested that resumes them.
    /// </summary>
    public HashSet<(string Db, string Collection, string Id)> Orphans { get; set; } = [];

    public long CountOf(string name) => _counts.GetValueOrDefault(name);

    /// <summary>Adds the response to a page. Thread-safe.</summary>
    /// <returns>The number of records that the node has handled.</returns>
    public long Add(string kind, JsonElement response)
    {
        foreach (var list in Lists.Where(list => response.TryGetProperty(list, out _)))
        {
            foreach (var record in response.GetProperty(list).EnumerateArray())
            {
                _records.Enqueue((list == "paused" && IsOrphan(record) ? "paused_without_route" : list, record));
            }
        }

        Count("in_doubt", "in_doubt");
        return Count(kind, "restored") + Count(kind, "filled") + Count($"skipped_{kind}", "skipped");

        long Count(string name, string field)
        {
            var count = response.TryGetProperty(field, out var number) ? number.GetInt64() : 0;
            _counts.AddOrUpdate(name, count, (_, sum) => sum + count);
            return count;
        }
    }

    public JsonObject ToJson()
    {
        var result = new JsonObject();
        foreach (var name in (string[])["jobs", "in_doubt", "schedules", "routes", "databases", "skipped_jobs"])
        {
            result[name] = CountOf(name);
        }

        foreach (var list in Lists)
        {
            result[list] = new JsonArray([.. RecordsOf(list).Select(static record => JsonObject.Create(record))]);
        }

        return result;
    }

    public void NoteKept()
    {
        Note("These differ from the backup, and stay as they are:", "different", NameOf);
        Note("These had lost their route by a forced delete, so they are paused:", "paused_without_route", NameOf);
        Note("These were created again without their pause, so they are paused again:", "paused_again", NameOf);
        Note(
            "The limits of these lanes differ from the backup, and stay as they are:",
            "different_lanes",
            static lane => $"lane {lane.GetProperty("db")}/{lane.GetProperty("collection")}/{lane.GetProperty("id")}");
        Note("These lanes have the limits of the backup again. To remove them:", "restored_lanes", ResetCommandOf);
    }

    public void NoteDoubts()
    {
        if (CountOf("in_doubt") > 0)
        {
            var name = database ?? "DATABASE";
            session.Note($"""
                A job in doubt may have succeeded or been cancelled after the backup. It waits until you decide:
                  {session.Suggest($"tm job search {name} --reason in_doubt")}
                  {session.Suggest($"tm job redrive {name} --reason in_doubt")}
                  {session.Suggest($"tm job cancel {name} --reason in_doubt")}
                """);
        }
    }

    public void NotePaused() => Note(
        "These may have been changed or deleted after the backup, so they are paused. Check them, then:",
        "paused",
        ResumeCommandOf);

    /// <summary>A repeated restore finds what the interrupted one has written, and only reports it as different.
    /// </summary>
    public async Task NoteStillPausedAsync(TimeMachineClient client)
    {
        var title = "These were paused already, by an operator or by an interrupted restore. Check them, then:";
        foreach (var record in RecordsOf("different").Where(record => !IsOrphan(record)))
        {
            if (await IsPausedAsync(client, record))
            {
                session.Note(title);
                session.Note($"  {Output.Printable(ResumeCommandOf(record))}");
                title = null;
            }
        }
    }

    private async Task<bool> IsPausedAsync(TimeMachineClient client, JsonElement record)
    {
        var (db, id) = (record.GetProperty("db").GetString()!, record.GetProperty("id").GetString()!);
        var isSchedule = record.TryGetProperty("collection", out var collection);
        var path = isSchedule ? RestPath.Of("schedule", db, collection.GetString()!, id) : RestPath.Of("route", db, id);
        try
        {
            var present = await session.SendAsync(new(HttpMethod.Get, path), client);
            return isSchedule
                ? present.GetProperty("state").ValueEquals("paused")
                : present.GetProperty("paused").GetBoolean();
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == 404)
        {
            return false;
        }
    }

    private bool IsOrphan(JsonElement record) => record.TryGetProperty("collection", out var collection)
        && Orphans.Contains(($"{record.GetProperty("db")}", $"{collection}", $"{record.GetProperty("id")}"));

    private static string NameOf(JsonElement record) => record.TryGetProperty("collection", out var collection)
        ? $"schedule {record.GetProperty("db")}/{collection}/{record.GetProperty("id")}"
        : $"route {record.GetProperty("db")}/{record.GetProperty("id")}";

    private string ResumeCommandOf(JsonElement record)
    {
        var (db, id) = (record.GetProperty("db"), record.GetProperty("id"));
        return record.TryGetProperty("collection", out var collection)
            ? session.Suggest($"tm schedule resume {db} {collection} {id}")
            : session.Suggest($"tm route resume {db} {id}");
    }

    private string ResetCommandOf(JsonElement lane) => session.Suggest(
        $"tm lane reset {lane.GetProperty("db")} {lane.GetProperty("collection")} {lane.GetProperty("id")}");

    private List<JsonElement> RecordsOf(string list) =>
        [.. _records.Where(one => one.List == list).Select(static one => one.Record)];

    private void Note(string title, string list, Func<JsonElement, string> lineOf)
    {
        var records = RecordsOf(list);
        session.Note(records.Count == 0 ? null : title);
        foreach (var record in records.Take(NamesShownMax))
        {
            session.Note($"  {Output.Printable(lineOf(record))}");
        }

        var restCount = records.Count - NamesShownMax;
        session.Note(restCount > 0 ? $"  and {restCount:N0} more, which the result has with --output json" : null);
    }
}
