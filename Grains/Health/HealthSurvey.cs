using System.Net;
using TimeMachine.Core.Cluster;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Health;

/// <summary>Finds the health of the cluster. Clients need no key for it, so they share one survey at a time, and its
/// result is reused for half a second.</summary>
internal sealed class HealthSurvey(
    LocalNode local,
    NodeSurvey survey,
    SqlState sql,
    BackupStatus backups,
    TimeProvider time) : IDisposable
{
    private static readonly TimeSpan FreshFor = TimeSpan.FromMilliseconds(500);

    /// <summary>A transfer of leadership is over after this time.</summary>
    private static readonly TimeSpan SecondLookAfter = TimeSpan.FromMilliseconds(200);

    private readonly SemaphoreSlim _one = new(1, 1);
    private ClusterHealth? _latest;
    private long _latestAt;

    /// <summary>The node must be open.</summary>
    public async Task<ClusterHealth> CheckAsync()
    {
        await _one.WaitAsync();
        try
        {
            if (_latest is null || time.GetElapsedTime(_latestAt) > FreshFor)
            {
                _latest = await SurveyAsync();
                _latestAt = time.GetTimestamp();
            }

            return _latest;
        }
        finally
        {
            _one.Release();
        }
    }

    public void Dispose() => _one.Dispose();

    private async Task<ClusterHealth> SurveyAsync()
    {
        var plan = local.Plan!;
        var intended = PlanChange.ForKeeper(plan);
        var reports = await survey.ReportsAsync(plan);
        var health = ClusterHealth.Of(intended, reports);
        if (health.Leaderless.Count > 0)
        {
            await Task.Delay(SecondLookAfter, time);
            health = ClusterHealth.Of(intended, await survey.ReportsAsync(plan), justBefore: reports);
        }

        // A code is the label of a metric, so each may appear only once.
        return health.With(WarningsOf(plan).Where(static warning => warning.Message.Length > 0)
            .ExceptBy(health.Problems.Select(static problem => problem.Code), static warning => warning.Code));
    }

    private IEnumerable<(string Name, IPAddress Address)> ListRunning() =>
        from member in local.Membership.CurrentSnapshot.Members.Values
        where member.Status == SiloStatus.Active
        select (member.Name, member.SiloAddress.Endpoint.Address);

    /// <summary>Returns the problems that the reports do not show. The message is empty if all is well.</summary>
    private HealthProblem[] WarningsOf(ClusterPlan plan) =>
    [
        new("sql", sql.Warning),
        new(BackupProblems.Code, BackupProblems.SentenceOf(local.Name, backups.Problem)),
        new("zones", SharedMachines.WarningFor(plan, ListRunning())),
        new("first_start", local.FirstStartWait is { Length: > 0 } wait
            ? $"No job is accepted, because {wait}."
            : ""),
    ];
}
