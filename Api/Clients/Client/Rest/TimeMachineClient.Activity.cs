using System.Runtime.CompilerServices;

namespace TimeMachine.Client;

public sealed partial class TimeMachineClient
{
    private static readonly TimeSpan EventPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Reads the successes and failures of each route in the last hour.</summary>
    public Task<ActivitySummary> GetActivityAsync(
        string? database = null, CancellationToken cancellationToken = default) =>
        GetAsync(PathOf("activity", database), ClientJson.Default.ActivitySummary, cancellationToken);

    /// <summary>Reads the attempts of one route, or of all routes, for up to a week.</summary>
    public Task<AttemptHistory> GetHistoryAsync(
        HistoryLength range = HistoryLength.Day,
        string? route = null,
        string? database = null,
        CancellationToken cancellationToken = default)
    {
        var query = RestPath.QueryOf(("range", range.ToString().ToLowerInvariant()), ("route", route));
        return GetAsync(
            $"{PathOf("activity", database)}/history{query}", ClientJson.Default.AttemptHistory, cancellationToken);
    }

    /// <summary>Returns the current position in the events. Take it before you load jobs, and pass it to
    /// <see cref="EventsAsync"/>, so that you miss no change in between.</summary>
    public async Task<string> GetEventCursorAsync(
        string? database = null, CancellationToken cancellationToken = default) =>
        (await GetAsync(PathOf("event", database), ClientJson.Default.ChangePage, cancellationToken)
            .ConfigureAwait(false)).Cursor;

    /// <summary>Follows the changes of jobs until the caller stops.</summary>
    /// <param name="filter">It is applied to each job after its change. It must have no window of times.</param>
    /// <param name="cursor">The events continue from here. By default, they begin at the first iteration.</param>
    /// <param name="database">If it is null, the client's database is used.</param>
    /// <param name="cancellationToken">Ends the enumeration with an exception.</param>
    public async IAsyncEnumerable<ChangeEvent> EventsAsync(
        JobSearch? filter = null,
        string? cursor = null,
        string? database = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var path = PathOf("event", database) + (filter ?? new()).ToQuery(("cursor", cursor));
            var page = await GetAsync(path, ClientJson.Default.ChangePage, cancellationToken).ConfigureAwait(false);
            if (page.Gap)
            {
                yield return new ChangeEvent(null, page.Cursor);
            }

            // The page's cursor would skip the rest of the page, so only its last event gets it.
            foreach (var (index, job) in page.Events.Index())
            {
                yield return new ChangeEvent(job, index == page.Events.Count - 1 ? page.Cursor : cursor!);
            }

            cursor = page.Cursor;
            await Task.Delay(page.More ? TimeSpan.Zero : EventPause, Time, cancellationToken).ConfigureAwait(false);
        }
    }
}
