using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Releases;

/// <summary>The requests for schedules, and the leader's steps.</summary>
internal sealed class RandomSchedules(Dice dice, LeadingVNode vnode)
{
    private readonly List<ReadOnlyMemory<byte>> _backups = [];

    /// <summary>Many separate backfills make a schedule forget its oldest ranges.</summary>
    private readonly bool _onlyBackfills = dice.OneIn(5);

    public JobCommand? Request()
    {
        var key = NextKey();
        var command = vnode.Machine.GetSchedule(key) is { } view ? Change(view) : Create();
        return command is null
            ? null
            : command with
            {
                Key = key,
                RequestId = dice.NextRequest(),
                Terms = vnode.NextTerms(),
                RouteRevision = vnode.RouteRevision,
            };
    }

    public JobCommand? Step()
    {
        var key = NextKey();
        var planner = new SchedulePlanner(UtcOnly.Instance);
        return vnode.State.Schedules.Find(key) is { State: ScheduleState.Active } row
            ? planner.Plan(key, row, vnode.Now)
            : null;
    }

    private JobKey NextKey() => JobKey.Of("shop", "reports", _onlyBackfills ? "s" : dice.Pick("s", "t"));

    private ScheduleCommand Create() => _backups.Count > 0 && dice.OneIn(2)
        ? new RestoreSchedule { Row = dice.PickFrom(_backups), NumbersFrom = vnode.Machine.Numbered }
        : new PutSchedule { Definition = NextDefinition() };

    private ScheduleCommand? Change(ScheduleView view)
    {
        _backups.Add(view.EncodeRow());
        if (_onlyBackfills)
        {
            return Backfill(view, from: vnode.Now - (20_000 * dice.Below(500)));
        }

        if (view.Row.State == ScheduleState.Paused)
        {
            return new ResumeSchedule();
        }

        return dice.Pick(
            new PutSchedule { Definition = NextDefinition() },
            new PauseSchedule(),
            new DeleteSchedule(),
            new RunSchedule(),
            new RunSchedule(),
            new RunSchedule { IfIdle = true },
            Backfill(view, from: vnode.Now - 20_000));
    }

    private ScheduleCommand? Backfill(ScheduleView view, UnixMs from)
    {
        var timeline = Timeline.Of(view.Row.Definition.Timetable, UtcOnly.Instance, view.Row.CreatedAt)!;
        var range = new TimeRange(from, vnode.Now);
        var times = BackfillSchedule.For(view.Key, view.Row, timeline, range, countMax: dice.Pick(1, 3));
        return times.Count == 0 ? null : BackfillSchedule.Join([.. times]);
    }

    private ScheduleDefinition NextDefinition() => new()
    {
        Timetable = new Timetable { EveryMs = dice.Pick(1_000, 4_000) },
        Content = new JobContent
        {
            Route = LeadingVNode.RouteOf("a"),
            Meta = "1"u8.ToArray(),
            Lane = dice.OneIn(3) ? dice.Pick(LaneTerms.Default, new LaneTerms(2)) : default,
        },
        Missed = dice.Pick(MissedPolicy.Latest, MissedPolicy.All, MissedPolicy.None),
        MissedWindowMs = 10_000,
        Overlap = dice.Pick(OverlapPolicy.Allow, OverlapPolicy.Allow, OverlapPolicy.Skip, OverlapPolicy.Wait),
        ReplacesRetries = dice.OneIn(4),
        JitterMs = dice.Pick(0, 0, 700),
        KeepLast = dice.Pick(1, 3),
        Alert = dice.OneIn(3) ? null : new AlertTerms(LeadingVNode.RouteOf("b"), 2_000) { OnRecovery = dice.OneIn(3) },
    };
}
