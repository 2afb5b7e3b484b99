namespace TimeMachine.Client;

public sealed partial class JobsClient
{
    /// <summary>The same operations for a caller who knows that each id is complete. An id without a key in braces then
    /// means a job without a lane, and no lane is searched for it.</summary>
    public JobsClient ByFullId => new(_client, _target.Database, _target.Collection) { HasFullIds = true };

    private bool HasFullIds { get; init; }

    /// <summary>Reads a lane of this collection, even an empty one.</summary>
    public Task<WaitingLane> GetLaneAsync(string key, CancellationToken cancellationToken = default) =>
        _client.ReadAsync(new(HttpMethod.Get, LanePathOf(key)), ClientJson.Default.WaitingLane, cancellationToken);

    /// <summary>Sets the limits of a lane, without creating a job. They hold until they are removed, whatever limits
    /// its jobs name.</summary>
    /// <param name="lane">The key and the limits. If only one limit is null, the lane keeps it. If both are, it gets
    /// one slot and no gap.</param>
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

    /// <summary>Makes later calls that miss a job look for it in the lanes of this collection.</summary>
    internal void NoteLanes() => _client.LaneCheck.Add(_target);

    /// <inheritdoc cref="LaneCheck.RequireNoneAsync" path="/summary|/exception"/>
    internal Task RequireNoneInLanesAsync(string id, bool isMissing, CancellationToken token) =>
        _client.LaneCheck.RequireNoneAsync(_target, id, isMissing, token);

    /// <summary>A handler knows its job by the full id, and a PUT without the lane would take the job out of it.
    /// </summary>
    private async Task<JobSpec> WithStoredLaneAsync(JobSpec job, CancellationToken token)
    {
        if (job is not { Lane: null, Id: { } id } || JobLane.KeyOf(id) is not { } key)
        {
            return job;
        }

        // A key that may only write can still set the timer. The node warns if the job leaves a lane.
        var stored = await RestReads.IfAllowedAsync(() => GetAsync(id, token)).ConfigureAwait(false);
        return stored?.Lane is null ? job : job with { Lane = key };
    }

    private async Task<T> CheckMissAsync<T>(string? id, Func<Task<T>> call, CancellationToken token)
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (TimeMachineException miss)
            when (!HasFullIds && id is not null && miss.Code is RequestError.JobNotFound or RequestError.Finished)
        {
            await RequireNoneInLanesAsync(id, miss.Code == RequestError.JobNotFound, token).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<WaitingLane> ChangeLaneAsync(RestRequest request, CancellationToken token)
    {
        var response = await _client.SendAsync(request, token).ConfigureAwait(false);
        var change = response.Read(ClientJson.Default.LaneChange);
        return change.WaitingCount is null ? change.ToLane() : response.Read(ClientJson.Default.WaitingLane);
    }

    private string LanePathOf(string key) => RestPath.Of("lane", _target.Database, _target.Collection, key);
}
