namespace TimeMachine.Core.Jobs.Search;

/// <summary>Tests jobs against a filter. The conditions on the key work on its bytes, so they allocate nothing.
/// </summary>
public sealed class JobMatcher(JobFilter filter)
{
    private readonly byte[] _collection = RowKeys.Part(filter.Collection);
    private readonly byte[] _idPrefix = System.Text.Encoding.UTF8.GetBytes(filter.IdPrefix);
    private readonly byte[] _laneId = System.Text.Encoding.UTF8.GetBytes(filter.LaneId);

    /// <inheritdoc cref="JobFilter.PossibleStates"/>
    public StateSet States { get; } = filter.PossibleStates;

    /// <summary>The database's name in UTF-8 and a zero byte. The keys of its jobs begin with it.</summary>
    internal byte[] Database { get; } = RowKeys.Part(filter.Database);

    /// <summary>The longest prefix that the keys of all matching jobs share.</summary>
    internal byte[] KeyPrefix => _collection.Length == 0 ? Database : [.. Database, .. _collection, .. _idPrefix];

    /// <summary>Tests the database, the collection and the id of an encoded <see cref="JobKey"/>.</summary>
    public bool MatchesKey(ReadOnlySpan<byte> key) => key.StartsWith(Database) && MatchesName(key[Database.Length..]);

    /// <summary>Tests an encoded key without its database.</summary>
    internal bool MatchesName(ReadOnlySpan<byte> name) =>
        name.StartsWith(_collection) && MatchesId(name[(name.IndexOf((byte)0) + 1)..]);

    /// <summary>Returns the lowest key after this one that could have the id prefix.</summary>
    internal byte[] NextPossibleKey(ReadOnlySpan<byte> key)
    {
        var idStart = Database.Length + key[Database.Length..].IndexOf((byte)0) + 1;
        return key[idStart..].StartsWith(_idPrefix) ? [.. key, 0]
            : key[idStart..].SequenceCompareTo(_idPrefix) < 0 ? [.. key[..idStart], .. _idPrefix]
            : RowKeys.After(key[..idStart].ToArray());
    }

    /// <summary>Tests an encoded <see cref="RouteKey"/>.</summary>
    internal bool MatchesRoute(ReadOnlySpan<byte> route) =>
        filter.Route.IsEmpty || route.SequenceEqual(filter.Route.Bytes);

    internal bool MatchesTags(JobTags tags) => tags.ContainsAll(filter.Tags);

    /// <summary>Tests all conditions except those on the key. The state is Claimed during an attempt. The tags
    /// may be those of the job or those of its successor.</summary>
    internal bool MatchesRow(JobRow row, JobState state) =>
        States.Contains(state)
        && (filter.Route.IsEmpty || filter.Route == row.Route)
        && filter.Due.Contains(row.Due)
        && filter.Finished.Contains(row.EndedAt)
        && (!filter.IsReplayableOnly || row.IsReplayable)
        && (MatchesTags(row.Content.Tags) || (row.Successor is { } successor && MatchesTags(successor.Content.Tags)))
        && filter.MatchesReason(row);

    private bool MatchesId(ReadOnlySpan<byte> id) => id.StartsWith(_idPrefix) && (_laneId.Length == 0 || HasLaneId(id));

    private bool HasLaneId(ReadOnlySpan<byte> id) =>
        id is [(byte)'{', ..] && id.IndexOf((byte)'}') is > 1 and var end && id[(end + 1)..].SequenceEqual(_laneId);
}
