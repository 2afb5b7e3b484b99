using System.Text.RegularExpressions;

namespace TimeMachine.Orleans;

/// <summary>Lists the schedules of reminders, and returns their metas.</summary>
internal sealed partial class ReminderLists(TimeMachineClient client)
{
    private const string InvalidRequest = "E001";

    /// <summary>Reads a collection, or only its ids with a prefix.</summary>
    public async Task<List<ReminderMeta>> ReadAsync(string collection, string? idPrefix, CancellationToken token)
    {
        var path = RestPath.Of("schedule", client.Database, collection);
        try
        {
            return await ReadPagesAsync(path, idPrefix, static _ => true, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == InvalidRequest && idPrefix is not null)
        {
            // A node of 0.2.0 cannot filter.
            return await ReadPagesAsync(path, null, HasPrefix, token).ConfigureAwait(false);
        }

        bool HasPrefix(JsonElement schedule) => TextOf(schedule, "id").StartsWith(idPrefix, StringComparison.Ordinal);
    }

    /// <summary>Reads the collections of release 0.2.0: that of one grain, or all.</summary>
    public Task<List<ReminderMeta>> ReadOlderAsync(GrainId? grain, CancellationToken token) => grain is { } one
        ? ReadAsync(ReminderNames.OlderCollectionOf(one), null, token)
        : ReadPagesAsync(RestPath.Of("schedule", client.Database), null, IsOlder, token);

    [GeneratedRegex("^reminders-[0-9a-f]{32}$")]
    private static partial Regex OlderCollection();

    private static bool IsOlder(JsonElement schedule) => OlderCollection().IsMatch(TextOf(schedule, "collection"));

    private static string TextOf(JsonElement schedule, string field) => schedule.GetProperty(field).GetString()!;

    private async Task<List<ReminderMeta>> ReadPagesAsync(
        string path, string? idPrefix, Func<JsonElement, bool> isWanted, CancellationToken token)
    {
        List<ReminderMeta> found = [];
        string? cursor = null;
        do
        {
            var query = RestPath.QueryOf(("limit", "1000"), ("id_prefix", idPrefix), ("cursor", cursor));
            var response = await client.SendAsync(new(HttpMethod.Get, path + query), token).ConfigureAwait(false);
            using var page = JsonDocument.Parse(response.Body);
            found.AddRange(page.RootElement.GetProperty("schedules").EnumerateArray().Where(isWanted)
                .Select(static schedule => ReminderMeta.Parse(schedule.GetProperty("meta").GetRawText())));
            cursor = page.RootElement.GetProperty("cursor").GetString();
        }
        while (cursor is not null);

        return found;
    }
}
