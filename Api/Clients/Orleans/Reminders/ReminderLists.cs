namespace TimeMachine.Orleans;

/// <summary>Lists schedules with the filters that the client lacks.</summary>
internal sealed class ReminderLists(TimeMachineClient client)
{
    /// <summary>Reads a collection, or only its ids with a prefix.</summary>
    public IAsyncEnumerable<Schedule> ReadAsync(string collection, string? idPrefix, CancellationToken token) =>
        ReadPagesAsync(RestPath.Of("schedule", client.Database, collection), ("id_prefix", idPrefix), token);

    /// <summary>Reads the whole database, but for the collections with a prefix.</summary>
    public IAsyncEnumerable<Schedule> ReadOutsideAsync(string collectionPrefix, CancellationToken token) =>
        ReadPagesAsync(RestPath.Of("schedule", client.Database), ("skip_collection_prefix", collectionPrefix), token);

    private IAsyncEnumerable<Schedule> ReadPagesAsync(string path, (string, string?) filter, CancellationToken token) =>
        client.ReadPagesAsync(
            path + RestPath.QueryOf(filter),
            ClientJson.Default.SchedulePage,
            static page => (page.Schedules, page.Cursor),
            token);
}
