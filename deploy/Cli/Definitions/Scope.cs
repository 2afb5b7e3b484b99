using TimeMachine.Api.Endpoints;

namespace TimeMachine.Cli.Definitions;

/// <summary>The limits of a database, its routes, or the schedules of one of its collections.</summary>
internal sealed record Scope(Kind Kind, string Database, string? Collection = null)
{
    public string Word => Kind.ToString().ToLowerInvariant();

    public string[] Names => Collection is null ? [Database] : [Database, Collection];

    public string Path => RestPath.Of([Word, .. Names]);

    public PutBody Body =>
        Kind == Kind.Route ? PutBody.Route : Kind == Kind.Schedule ? PutBody.Schedule : PutBody.Database;

    /// <summary>Reads what the cluster has, ordered by id. Schedules without a collection are those of all.</summary>
    public async Task<List<Definition>> ReadAsync(Session session)
    {
        var items = Kind == Kind.Database
            ? [await session.SendAsync(new(HttpMethod.Get, Path))]
            : await session.ListAsync(Path, Word + "s").ToListAsync();
        return [.. items.Select(Definition.Of).OrderBy(static one => one.Name, StringComparer.Ordinal)];
    }
}
