using Orleans.Concurrency;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Metrics;
using TimeMachine.Grains.Vnodes;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Answers questions about the node as a whole.</summary>
internal sealed partial class NodeGrain(
    LocalNode local,
    Readiness readiness,
    LocalAttempts attempts,
    WorkerRoster roster,
    NodeServiceOptions options,
    BackupStatus backups,
    IGrainFactory grains,
    IEnumerable<CertificateCheck> certificates,
    IEnumerable<StartCheck> startChecks) : Grain, INodeGrain
{
    public Task AnnouncePlanAsync(int revision)
    {
        local.PlanNews.OnAnnounced(revision);
        return Task.CompletedTask;
    }

    public async Task<byte[]?> ReportAsync() => (await BuildReportAsync())?.Encode();

    public async Task<NodeDescription?> DescribeAsync()
    {
        var statuses = Task.WhenAll(
            from handle in local.Host?.Replicas.All ?? []
            select grains.Vnode(handle.Group, local.Name).ReadStatusAsync());
        var (report, replicas) = (await BuildReportAsync(), await statuses);
        return report is null ? null : new NodeDescription
        {
            Report = WithObstacle(report).Encode(),
            IsReady = readiness.IsReady(out _),
            RestAddress = options.RestAddress,
            Disks = DiskMetrics.Read(options.Node),
            Replicas = [.. replicas.OfType<OpenReplica>()],
            IsLeaving = readiness.IsLeaving,
        };
    }

    public Task DrainAsync(TimeSpan duration)
    {
        readiness.DrainFor(duration);
        return Task.CompletedTask;
    }

    public async Task<long> CountUnfinishedAsync(Immutable<byte[]> route) =>
        RouteKey.TryDecode(route.Value, out var key) && local.Host is { } host
            ? await host.CountUnfinishedAsync(key)
            : 0;

    public async Task<long[]> CountDatabaseAsync(Immutable<byte[]> database)
    {
        var use = local.Host is { } host ? await host.CountDatabaseAsync(database.Value) : default;
        return [use.Jobs, use.Bytes];
    }

    // This read and the next two can take milliseconds. They must not delay the reports that the keeper waits for.
    public Task<NodeActivity?> ReadActivityAsync(string database, int lastMinute) => Task.Run(async () =>
        local.Host is { } host
            ? attempts.Read(database, lastMinute) with { Held = await host.ListHeldAsync(database) }
            : null);

    public Task<WorkerReport?> ReadWorkersAsync(string database) => Task.Run(async () =>
        local.Host is { } host ? roster.Report(database, await host.CountRunningAsync()) : null);

    public Task<VNodeChanges[]?> ReadChangesAsync(ChangeQuery query) => Task.Run(async () =>
        local.Host is { } host ? query.Search(local.Self, await host.TakeChangesAsync(query)) : null);

    public Task<NodeHistory?> ReadHistoryAsync(HistoryQuery query) =>
        Task.FromResult(local.Host is { } host ? attempts.Read(query, host) : null);

    public Task<bool> DeleteReplacedAsync(int group)
    {
        var host = local.Host;
        host?.DeleteKept(new GroupId(group));
        return Task.FromResult(host is not null);
    }

    private async Task<NodeReport?> BuildReportAsync()
    {
        if (local.Host is not { } host)
        {
            return null;
        }

        var report = await host.ReportAsync(readiness.IsLeaving);
        var worst = certificates.Select(static check => check().Worst).MaxBy(static problem => problem?.Harm);
        return report with
        {
            TimeZoneVersion = options.TimeZones.Version,
            Certificate = worst,
            BackupProblem = backups.Problem,
        };
    }

    /// <summary>Any obstacle travels in the field of the certificates, so the previous release refuses the stop too.
    /// The health does not read descriptions.</summary>
    private NodeReport WithObstacle(NodeReport report) =>
        report.Certificate is null or { Harm: CertificateHarm.None }
        && startChecks.Select(static check => check()).FirstOrDefault(static found => found is not null) is { } obstacle
            ? report with { Certificate = new CertificateProblem(CertificateHarm.NoStart, obstacle) }
            : report;
}
