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

    /// <summary>Reads what the cluster has, ordered by id.</summary>
    /// <param name="session">The run of the command.</param>
    /// <param name="file">Of a schedule that it lacks, only the version and the expression stay in memory.</param>
    public async Task<List<Definition>> ReadAsync(Session session, DefinitionSet? file = null) => Kind == Kind.Database
        ? [Definition.Of(await session.SendAsync(new(HttpMethod.Get, Path)))]
        : await ListAsync(session)
            .Select(one => Kind == Kind.Route || file?.Contains(this, one.Id) == true ? one : Reduce(one))
            .OrderBy(static one => one.Name, StringComparer.Ordinal).ToListAsync();

    /// <summary>Reads the routes or schedules page by page, in the cluster's order. Schedules without a collection are
    /// those of all.</summary>
    public IAsyncEnumerable<Definition> ListAsync(Session session) =>
        session.ListAsync(Path, Word + "s").Select(static item => Definition.Of(item));

    private Definition Reduce(Definition schedule) =>
        new(this, schedule.Id, schedule.Fields.Where(static field => field.Key is "version" or "cron").ToDictionary());
}
