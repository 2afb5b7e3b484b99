using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Cluster;

/// <content>Samples the node's readiness and metrics periodically.</content>
internal sealed partial class NodeService
{
    private static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LookAgeMax = TimeSpan.FromSeconds(2);
    private volatile string _notReady = "the node is starting";
    private long _lookedAt;

    public bool IsReady(out string reason)
    {
        reason = _isStopping ? "the node is stopping" : _notReady;
        if (reason.Length == 0 && _time.GetElapsedTime(Volatile.Read(ref _lookedAt)) is var age && age > LookAgeMax)
        {
            reason = $"the node's thread has not responded for {(int)age.TotalSeconds} s";
        }

        return reason.Length == 0;
    }

    private async Task WatchAsync()
    {
        var host = _host!;
        using var timer = new PeriodicTimer(LookPause, _time);
        do
        {
            timer.Period = PauseOf(LookPause);
            NoteDepartures();
            var (reason, figures, keys) = await host.SampleAsync(_troubles.Routes, _metrics.Routes.Databases)
                .WaitAsync(_stopping.Token);
            Volatile.Write(ref _lookedAt, _time.GetTimestamp());
            _keys = keys;
            _level = (ushort)figures.Level;
            EndIfTooOld(figures.LevelMissing);
            var isRemoved = reason.Length > 0 && _plan?.Find(Name) is { IsIn: false };
            _notReady = isRemoved ? "the node was removed from the cluster: POST /cluster/join adds it again" : reason;
            _metrics.Show(figures with { IsReady = reason.Length == 0 }, host.Routes);
            _troubles.Look(figures);
            Array.ForEach(figures.ScheduleEvents, LogSchedule);
        }
        while (await timer.WaitForNextTickAsync(_stopping.Token));
    }

    private void LogSchedule(ScheduleEvent happened)
    {
        if (happened.Kind == ScheduleEventKind.Moved)
        {
            LogMoved(_options.TimeZones.Version, happened.Key, TextOf(happened.Before), TextOf(happened.Nominal));
        }
        else
        {
            LogZoneUnknown(_options.TimeZones.Version, happened.Key);
        }

        static string TextOf(UnixMs time) => time == default ? "never" : new LocalMs(time.Value).ToString() + "Z";
    }
}
