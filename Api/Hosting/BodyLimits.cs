using TimeMachine.Api.Http;

namespace TimeMachine.Api.Hosting;

/// <summary>Copies the limits of databases into the memory budget for request bodies.</summary>
internal sealed partial class BodyLimits(
    IGrainFactory grains,
    BodyBudget bodies,
    TimeProvider time,
    ILogger<BodyLimits> log,
    CatalogRevision? readRevision = null,
    CatalogChange? waitForChange = null) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private HashSet<string> _limited = [];
    private long? _copiedRevision;

    internal async Task RefreshAsync()
    {
        var revision = readRevision?.Invoke();
        if (revision is not null && revision == _copiedRevision)
        {
            return;
        }

        var limits = new Dictionary<string, long?>();
        var query = new PageQuery { Limit = Limits.PageItemsMax };
        do
        {
            var page = await grains.Databases().ListAsync(query, limitsBodies: true);
            if (!page.IsOk)
            {
                return;
            }

            foreach (var record in page.Databases.Select(static database => database.Record))
            {
                limits[record.Name] = record.RequestBytesMax;
            }

            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        foreach (var name in _limited.Union(limits.Keys))
        {
            bodies.Limit(name, limits.GetValueOrDefault(name));
        }

        _limited = [.. limits.Keys];
        _copiedRevision = revision;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Pause, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (waitForChange is not null && _copiedRevision is { } known)
            {
                // The wait is canceled when the node closes.
                timer.Period = Timeout.InfiniteTimeSpan;
                await waitForChange(known).WaitAsync(stoppingToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                stoppingToken.ThrowIfCancellationRequested();
                timer.Period = Pause;
            }

            try
            {
                await RefreshAsync();
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                // The cluster is unavailable. The previous limits stay in force.
                LogNotRead(error);
            }
        }
    }
}
