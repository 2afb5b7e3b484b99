namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>A page of a backup.</summary>
internal readonly struct BackupPageResponse(BackupReply page)
{
    /// <summary>The kind of records in the page.</summary>
    [AllowedValues("schedules", "jobs", "databases", "keys", "routes")]
    public string Kind => page.Kind;

    /// <summary>The number of records.</summary>
    public int Count => page.Count;

    /// <summary>The highest offset of the vnode or the routes.</summary>
    public long Offset => page.Offset;

    /// <summary>When each unfinished job is due, in milliseconds since 1970.</summary>
    public IEnumerable<long> Due => page.DueMs;

    /// <summary>The routes of the page that are not paused.</summary>
    public IEnumerable<RouteNameResponse> ActiveRoutes =>
        page.ActiveRoutes.Select(route => new RouteNameResponse(route.Database, route.Id));

    /// <summary>When a repair or a recovery may have lost data, in milliseconds since 1970. If the pages of a backup
    /// have a time that the backup before it lacks, keep that earlier backup. Absent if there are none.</summary>
    public IEnumerable<long>? Losses => page.LossTimesMs.IsEmpty ? null : page.LossTimesMs;

    /// <summary>The content.</summary>
    public byte[] Data => page.Data.ToArray();

    /// <summary>Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public string? Cursor => page.Cursor;
}

/// <summary>A route.</summary>
/// <param name="Db">The database.</param>
/// <param name="Id">The id.</param>
internal sealed record RouteNameResponse(string Db, string Id);
