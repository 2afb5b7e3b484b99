using System.Text.RegularExpressions;

namespace TimeMachine.Cli.Commands;

/// <summary>The command <c>tm schedule list</c>. Its table shows either the reminders of Orleans or the other
/// schedules, because there may be millions of reminders.</summary>
internal sealed partial class ScheduleList(Session session)
{
    private const string ReminderCollections = "orleans-reminders:";

    private const string Description = """
        List the schedules of a database or a collection

          tm schedule list shop --reminders --search order/42
          tm schedule list shop --overdue

        The table of a database leaves out the reminders of Orleans, unless you search. Other formats have all.
        """;

    private static readonly string[] Columns =
    [
        "id", "state", "cron", "every_ms", "time_zone", "next.local", "created_count", "skipped_count",
        "waiting_for", "description", "last_success_at", "overdue",
    ];

    private static readonly string[] OverdueColumns =
        ["collection", "id", "overdue_since", "last_success_at", "route", "alert.route", "next.local"];

    private readonly Symbols _shared = new(session);

    private readonly Argument<string?> _collection = new("collection")
    {
        Description = "A collection, such as reports. Default: all",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _reminders = new("--reminders") { Description = "Only the reminders of Orleans" };

    private readonly Option<bool> _overdue = new("--overdue")
    {
        Description = "Only schedules that have not succeeded within their --alert-after",
    };

    private readonly Option<string> _search = new("--search")
    {
        Description = "Only schedules with this text in their id, or in the grain or name of their reminder",
        HelpName = "text",
    };

    private readonly Option<string> _idPrefix = new("--id-prefix")
    {
        Description = "Only ids that begin with this text. Unlike --search, it does not read all schedules",
        HelpName = "text",
    };

    public static Command Create(Session session)
    {
        var list = new ScheduleList(session);
        Symbol[] filters = [list._reminders, list._overdue, list._search, list._idPrefix];
        return session.ListCommand(
            "list",
            Description,
            [list._shared.Database, list._collection, .. filters, list._shared.Limit],
            list.RunAsync);
    }

    /// <summary>Release 0.2.0 gave each grain a collection.</summary>
    [GeneratedRegex("^reminders-[0-9a-f]{32}$")]
    private static partial Regex OlderCollection();

    private static bool IsReminder(JsonElement schedule) => schedule.GetProperty("collection").GetString() is { } name
        && (name.StartsWith(ReminderCollections, StringComparison.Ordinal) || OlderCollection().IsMatch(name));

    private static IEnumerable<string> NamesOf(JsonElement schedule)
    {
        yield return schedule.GetProperty("id").GetString()!;
        if (IsReminder(schedule) && schedule.GetProperty("meta") is { ValueKind: JsonValueKind.Object } meta)
        {
            var reminder = meta.TryGetProperty("reminder", out var inner) ? inner : meta;
            foreach (var field in (string[])["grain", "name"])
            {
                if (reminder.ValueKind == JsonValueKind.Object && reminder.TryGetProperty(field, out var text))
                {
                    yield return text.ToString();
                }
            }
        }
    }

    private async Task<int> RunAsync()
    {
        var path = RestPath.Of("schedule", session.Get(_shared.Database));
        if (session.Get(_overdue))
        {
            return await _shared.ListAsync(ReadAsync(path).Where(IsInCollection), OverdueColumns);
        }

        if (session.Get(_collection) is { } collection)
        {
            return await _shared.ListAsync(ReadAsync(path + RestPath.Of(collection)), Columns);
        }

        var isNarrowed = session.Get(_reminders) || (session.Get(_search) ?? session.Get(_idPrefix)) is not null;
        if (isNarrowed || !session.Output.IsTable || session.View.IdField is not null)
        {
            return await _shared.ListAsync(ReadAsync(path), ["collection", .. Columns]);
        }

        var others = session.ListAsync(path, "schedules", ("skip_collection_prefix", ReminderCollections))
            .Where(static schedule => !IsReminder(schedule));
        var status = await _shared.ListAsync(others, ["collection", .. Columns]);
        var first = await session.SendAsync(new(HttpMethod.Get, path));
        if (first.GetProperty("schedules").EnumerateArray().Any(IsReminder))
        {
            session.Note("The reminders of Orleans are left out. Add --reminders to list them.");
        }

        return status;
    }

    /// <summary>Only the list of a whole database can select overdue schedules.</summary>
    private bool IsInCollection(JsonElement schedule) =>
        session.Get(_collection) is not { } collection || schedule.GetProperty("collection").ValueEquals(collection);

    private IAsyncEnumerable<JsonElement> ReadAsync(string path)
    {
        var text = session.Get(_search) ?? "";
        var overdue = session.Get(_overdue) ? "true" : null;
        return session.ListAsync(path, "schedules", ("id_prefix", session.Get(_idPrefix)), ("overdue", overdue))
            .Where(schedule => !session.Get(_reminders) || IsReminder(schedule))
            .Where(schedule => NamesOf(schedule).Any(name => name.Contains(text, StringComparison.OrdinalIgnoreCase)));
    }
}
