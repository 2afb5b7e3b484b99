namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Notes in the records that a restore has replaced declared routes. The running applications then apply them
/// again with their next requests, whereas an operator's change lasts until the next start.</summary>
internal static class ReplacedRoutes
{
    /// <returns>Null, or why the restore must send its page again.</returns>
    public static async Task<ErrorReply?> NoteAsync(IGrainFactory grains, RestoreReply reply)
    {
        var routes = (reply.Paused ?? []).Where(static paused => paused.Collection is null)
            .Select(static paused => new RouteName(paused.Database, paused.Id))
            .Concat(reply.PausedRoutes ?? [])
            .ToLookup(static route => route.Database, static route => DeclaredKey.OfRoute(route.Id));
        try
        {
            foreach (var databases in routes.Chunk(DeclaredCalls.CallsMax))
            {
                await Task.WhenAll(databases.Select(ofDatabase => NoteAsync(grains, ofDatabase.Key, [.. ofDatabase])));
            }

            return null;
        }
        catch (RefusedException refusal)
        {
            return refusal.Error;
        }
        catch (NoRecordException failure)
        {
            return new(ErrorCodes.StorageFull, failure.Message);
        }
    }

    private static async Task NoteAsync(IGrainFactory grains, string database, List<DeclaredKey> routes)
    {
        foreach (var application in (await RecordStore.ReadAllAsync(grains, database)).Keys)
        {
            var store = new RecordStore(grains, database, application, ownRoutes: []);
            await store.ReadAsync();
            if (store.Exists)
            {
                await store.UpdateAsync(record => routes.ForEach(route => record.Find(route)?.By = null));
            }
        }
    }
}
