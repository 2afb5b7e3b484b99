using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Primitives;

namespace TimeMachine.Releases;

/// <summary>The requests of clients for single jobs.</summary>
internal sealed class RandomRequests(Dice dice, LeadingVNode vnode)
{
    private readonly int _jobCount = dice.Pick(2, 4, 8, 20);
    private readonly bool _hasLanes = !dice.OneIn(3);
    private readonly int _writesPerDebounce = dice.Pick(1, 2, int.MaxValue);
    private readonly LaneTerms _usualLane = dice.Pick(LaneTerms.Default, new LaneTerms(1, 2_000), new LaneTerms(2));

    public JobCommand Write()
    {
        var key = JobKey.Of("shop", "c", $"{{{dice.Pick("a", "a", "a", "b")}}}{dice.Below(_jobCount)}");
        vnode.Remember(key);
        var write = dice.OneIn(_writesPerDebounce) && !dice.OneIn(5)
            ? new DebounceJob { WaitMaxMs = dice.Pick<long?>(null, null, 1_000, 30_000) }
            : dice.Pick<WriteJob>(new CreateJob(), new UpsertJob(), new UpsertJob(), new EditJob());
        var content = NextContent();
        return write with
        {
            Key = key,
            RequestId = dice.NextRequest(),
            Terms = vnode.NextTerms(),
            Salt = (ulong)dice.Below(4),
            TriggerTime = NextTriggerTime(),
            HasDelay = content.Lane.IsSet && dice.OneIn(2),
            Content = content,
            RouteRevision = vnode.RouteRevision,
            Fingerprint = (UInt128)dice.Below(2),
            IfMatch = dice.OneIn(4) ? vnode.State.Jobs.Find(key)?.NewestVersion : null,
        };
    }

    public JobCommand? Change()
    {
        var (command, condition) = dice.Pick<(ClientCommand, Func<JobRow, bool>)>(
            (new CancelJob(), static row => row.IsUnfinished || row.KeepsBody),
            (new CancelJob { IfUnfinished = true }, static row => row.IsUnfinished),
            (new CancelJob { IfUnfinished = true }, static row => row.KeepsBody),
            (new RunJobNow(), static row => row.IsUnfinished),
            (new MoveJob { TriggerTime = NextTriggerTime() }, static row => row.IsUnfinished),
            (new RedriveJob(), static row => row.KeepsBody),
            (new GiveUpJob(), static row => row.State == JobState.Retrying),
            (new GiveUpJob(), static row => row is { State: JobState.Retrying, Successor: not null }),
            (new ReplayJob(), static row => row.State == JobState.Delivered));
        if (vnode.PickJob(dice.OneIn(8) ? static _ => true : condition) is not var (key, row))
        {
            return null;
        }

        if (command is RescheduleJob reschedule)
        {
            var hasDelay = command is MoveJob && row.IsInLane;
            command = reschedule with { RouteRevision = vnode.RouteRevision, HasDelay = hasDelay };
        }

        return command with
        {
            Key = key,
            RequestId = dice.NextRequest(),
            Terms = vnode.NextTerms(),
            IfMatch = dice.Pick<CommandNumber?>(null, row.NewestVersion),
        };
    }

    private UnixMs NextTriggerTime() => vnode.Now + dice.Pick(-20_000, 0, 0, 0, 0, 500, 3_000, 20_000);

    private JobContent NextContent()
    {
        var lane = dice.OneIn(8) ? dice.Pick(default, new LaneTerms(1, 9_000), new LaneTerms(3)) : _usualLane;
        var hasLane = _hasLanes && lane.IsSet;
        return new JobContent
        {
            Route = LeadingVNode.RouteOf(dice.OneIn(12) ? "b" : "a"),
            Mode = dice.OneIn(12) ? DeliveryMode.AtMostOnce : DeliveryMode.RouteDefault,
            Meta = dice.Pick("1"u8.ToArray(), "22"u8.ToArray()),
            Trace = dice.OneIn(4) ? new TraceContext(7, 8, 1) : default,
            ExpireAfterMs = dice.OneIn(10) ? 4_000 : 0,
            Tags = dice.OneIn(2) ? JobTags.Of([new("tag", dice.Pick("x", "y"))]) : default,
            Lane = hasLane ? lane : default,
            KeepsLaneLimits = hasLane && dice.OneIn(8),
        };
    }
}
