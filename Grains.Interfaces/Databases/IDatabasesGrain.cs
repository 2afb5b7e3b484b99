namespace TimeMachine.Grains.Interfaces;

/// <summary>The limits of the databases; see <see cref="JobsExtensions.Databases"/>.</summary>
[Alias("timemachine.databases")]
public interface IDatabasesGrain : IGrainWithIntegerKey
{
    /// <summary>Reads a database. Every valid name is a database; without a record it has the default limits.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("get")]
    public Task<DatabaseReply> GetAsync(string name);

    /// <summary>Reads a page of the databases that have a record or a route, ordered by name.</summary>
    /// <param name="query">The size and the cursor of the page.</param>
    /// <param name="limitsBodies">True to read only databases that set
    /// <see cref="DatabaseSpec.RequestBytesMax"/>.</param>
    [ResponseTimeout("00:00:10")]
    [Alias("page")]
    public Task<DatabasePage> ListAsync(PageQuery query, bool limitsBodies = false);

    /// <summary>Reads a page of the databases that have dead or unknown jobs, even without a record or a route, ordered
    /// by name. A page with a cursor can be short or empty. It needs feature level 7.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("undecided")]
    public Task<DatabasePage> ListUndecidedAsync(PageQuery query);

    /// <summary>Sets all limits of a database. Returns when every node uses them.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("put")]
    public Task<DatabaseReply> PutAsync(DatabaseSpec database, RequestOptions? options = null);

    /// <summary>Deletes the limits of a database, so that it is no longer listed. Refused while it has routes,
    /// schedules, or unfinished, dead or unknown jobs. Other jobs stay until their retention ends.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("delete")]
    public Task<DatabaseReply> DeleteAsync(string name, RequestOptions? options = null);
}
