namespace TimeMachine.Client;

public sealed partial class JobsClient
{
    /// <summary>Reads a lane of this collection, even an empty one. It needs feature level 5.</summary>
    public Task<WaitingLane> GetLaneAsync(string key, CancellationToken cancellationToken = default) =>
        _client.ReadAsync(new(HttpMethod.Get, LanePathOf(key)), ClientJson.Default.WaitingLane, cancellationToken);

    /// <summary>Sets the limits of a lane, without creating a job. They hold until they are removed, whatever limits
    /// its jobs name. It needs feature level 5.</summary>
    /// <param name="lane">The key and the limits. A limit that is null gets its default.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The lane. If the API key lacks the scope <c>read</c>, its counts are zero.</returns>
    public Task<WaitingLane> SetLaneLimitsAsync(JobLane lane, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(lane);
        var json = JsonSerializer.Serialize(new LaneLimits(lane.Concurrency, lane.Gap), ClientJson.Default.LaneLimits);
        return ChangeLaneAsync(new(HttpMethod.Put, LanePathOf(lane.Key), json), cancellationToken);
    }

    /// <summary>Removes the limits of <see cref="SetLaneLimitsAsync"/>, so that those of the lane's jobs apply again.
    /// </summary>
    /// <inheritdoc cref="SetLaneLimitsAsync" path="/returns"/>
    public Task<WaitingLane> RemoveLaneLimitsAsync(string key, CancellationToken cancellationToken = default) =>
        ChangeLaneAsync(new(HttpMethod.Delete, LanePathOf(key)), cancellationToken);

    private async Task<WaitingLane> ChangeLaneAsync(RestRequest request, CancellationToken token)
    {
        var response = await _client.SendAsync(request, token).ConfigureAwait(false);
        var change = response.Read(ClientJson.Default.LaneChange);
        return change.WaitingCount is null ? change.ToLane() : response.Read(ClientJson.Default.WaitingLane);
    }

    private string LanePathOf(string key) => RestPath.Of("lane", _target.Database, _target.Collection, key);
}
