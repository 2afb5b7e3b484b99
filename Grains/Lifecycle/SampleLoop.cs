using Microsoft.Extensions.Logging;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Metrics;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Samples the node's readiness, feature level, keys and metrics twice a second. While the node is
/// drained, it also hands over the groups that it leads. An idle node that runs alone has a <see cref="LoneRest"/>.
/// </summary>
internal sealed partial class SampleLoop(
    LocalNode local,
    Readiness readiness,
    TrustedKeys keys,
    NodeMetrics metrics,
    LocalAttempts attempts,
    NodeExit exit,
    StartingPace pace,
    NodeServiceOptions options,
    TimeZoneData zones,
    TimeProvider time,
    ILogger<SampleLoop> log) : IBackgroundLoop
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(500);
    private readonly RouteTroubles _troubles = new(time, log);
    private readonly ClockStepLog _clockSteps = new(time, log);

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        if (zones.IsOutdated)
        {
            LogOldZones(zones.Version, TimeZoneData.BuiltIn.Version);
        }

        using var timer = new PeriodicTimer(Every, time);
        var isLeaving = false;
        NodeSample? sample = null;
        do
        {
            if (isLeaving || readiness.IsLeaving)
            {
                isLeaving = await host.FollowDrainAsync(() => readiness.IsLeaving).WaitAsync(stopping);
            }

            if (sample is not null && MayRestAfter(sample))
            {
                timer.Period = Timeout.InfiniteTimeSpan;
                var rest = new LoneRest(sample, readiness, keys, metrics, time);
                sample = await host.WaitForSampleAsync(metrics.Routes.Databases, rest.OnWake, rest.EndsWith)
                    .WaitAsync(stopping);
            }
            else
            {
                sample = await host.SampleAsync(_troubles.Routes, metrics.Routes.Databases).WaitAsync(stopping);
            }

            Publish(host, sample);
            timer.UsePeriod(pace.PauseOf(Every));
        }
        while (await timer.WaitForNextTickAsync(stopping));
    }

    private bool MayRestAfter(NodeSample sample) =>
        options.Use != NodeUse.Cluster && sample.IsCalm && _troubles.Routes.Count == 0 && readiness.IsReady(out _);

    private void Publish(NodeHost host, NodeSample sample)
    {
        var figures = sample.Figures;
        keys.Update(sample.Keys);
        exit.EndIfTooOld(figures.LevelMissing);
        attempts.Note(host, figures, isReady: sample.NotReady.Length == 0);
        readiness.Note(Explain(sample.NotReady));
        metrics.Show(figures with { IsReady = readiness.IsReady(out _) }, host.Routes);
        _troubles.Look(figures);
        _clockSteps.Look();
        Array.ForEach(figures.ScheduleEvents, LogSchedule);
    }

    /// <summary>Returns the cause of the node's own reason, if the plan shows one.</summary>
    private string Explain(string reason)
    {
        if (local.FirstStartWait is { Length: > 0 } wait)
        {
            return wait;
        }

        var isRemoved = reason.Length > 0 && local.Plan?.Find(local.Name) is { IsIn: false };
        return isRemoved ? "the node was removed from the cluster: POST /cluster/join adds it again" : reason;
    }

    private void LogSchedule(ScheduleEvent happened)
    {
        if (happened.Kind == ScheduleEventKind.Moved)
        {
            LogMoved(zones.Version, happened.Key, TextOf(happened.Before), TextOf(happened.Nominal));
        }
        else
        {
            LogZoneUnknown(zones.Version, happened.Key);
        }

        static string TextOf(UnixMs time) => time == default ? "never" : new LocalMs(time.Value).ToString() + "Z";
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Node:TimeZoneFile has the time-zone data {Version}, which is older than the built-in {BuiltIn}. Schedules may "
        + "run at wrong times. Remove the setting on all nodes, or update the file.")]
    private partial void LogOldZones(string version, string builtIn);

    [LoggerMessage(LogLevel.Warning, "Time-zone data {Version} moved schedule {Schedule} from {Before} to {After}.")]
    private partial void LogMoved(string version, JobKey schedule, string before, string after);

    [LoggerMessage(
        LogLevel.Error, "Time-zone data {Version} lacks the zone of schedule {Schedule}. It waits for newer data.")]
    private partial void LogZoneUnknown(string version, JobKey schedule);
}
