using System.Diagnostics.Metrics;
using TimeMachine.Core.Cluster;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Metrics;

namespace TimeMachine.Grains.Health;

/// <summary>Keeps the metrics of the cluster's health current, and finds the nodes that an unready node waits for.
/// </summary>
internal sealed class HealthLoop(
    LocalNode local,
    HealthSurvey survey,
    Readiness readiness,
    BackupStatus backups,
    IMeterFactory meters,
    TimeProvider time) : IBackgroundLoop
{
    private static readonly TimeSpan WhileReady = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WhileNotReady = TimeSpan.FromSeconds(1);

    /// <summary>The failure of a node ends this pause early, because its groups then stay awake.</summary>
    private static readonly TimeSpan WhileGreenAndQuiet = TimeSpan.FromSeconds(15);

    private volatile ClusterHealth? _health;

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        AddMetrics(meters.Create(NodeMetrics.MeterName));
        using var timer = new PeriodicTimer(WhileNotReady, time);
        while (true)
        {
            var members = local.Membership.CurrentSnapshot.Version;
            var health = _health = await survey.CheckAsync().WaitAsync(stopping);
            readiness.NoteAttendance(health.Leaderless.Contains(GroupId.System) ? health.Attendance : "");
            timer.Period = health.Status != HealthStatus.Red && readiness.IsReady(out _) ? WhileReady : WhileNotReady;

            // Both waits start together, so that a change during the pause is noticed too.
            var rest = health.Status == HealthStatus.Green
                ? host.WaitWhileQuietAsync(WhileGreenAndQuiet, () => HasNews(members))
                : Task.CompletedTask;
            await timer.WaitForNextTickAsync(stopping);
            timer.Period = Timeout.InfiniteTimeSpan;
            await rest.WaitAsync(stopping);
        }
    }

    private bool HasNews(MembershipVersion members) =>
        local.Membership.CurrentSnapshot.Version != members || !readiness.IsReady(out _);

    private void AddMetrics(Meter meter)
    {
        Gauge("cluster_health", "0 if the cluster is green, 1 if it is yellow, 2 if it is red.",
            static health => (int)health.Status);
        Gauge("cluster_nodes_down", "Nodes of the plan that do not respond to this node.",
            static health => health.DownNodes.Count);
        Gauge("cluster_vnodes_leaderless", "Vnodes for which this node finds no leader.",
            static health => health.Leaderless.Count(static group => !group.IsSystem));
        Gauge("cluster_vnodes_under_replicated", "Vnodes that have a leader, but too few up-to-date replicas.",
            static health => health.UnderReplicated.Count(static group => !group.IsSystem));
        Gauge("cluster_system_group_leaderless", "1 if this node finds no leader of the system group.",
            static health => health.Leaderless.Count(static group => group.IsSystem));
        Gauge("cluster_replicas_differ", "1 if replicas differ, and no majority shows which is right.",
            static health => health.Problems.Count(static problem => problem.Code == ContentProblems.Code));
        meter.CreateObservableGauge<long>(
            "backup_age_seconds",
            MeasureBackupAge,
            description: "The time since the last good backup of the whole cluster. Absent if there was none.");

        // Before the first survey there is no value, because 0 would mean that all is well.
        void Gauge(string name, string description, Func<ClusterHealth, int> read) => meter.CreateObservableGauge<int>(
            name, () => _health is { } health ? [new Measurement<int>(read(health))] : [], description: description);
    }

    /// <summary>The plan lacks this node's own backup if the SQL database was down at that time.</summary>
    private IEnumerable<Measurement<long>> MeasureBackupAge()
    {
        var atMs = Math.Max(local.Plan?.BackedUpAtMs ?? 0, backups.LastAt?.ToUnixTimeMilliseconds() ?? 0);
        return atMs > 0 ? [new Measurement<long>((time.GetUtcNow().ToUnixTimeMilliseconds() - atMs) / 1_000)] : [];
    }
}
