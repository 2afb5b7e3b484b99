using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Releases;

/// <summary>A log of a vnode. Each log has its own mix of commands and its own kind of clock, which reaches rare states
/// sooner than one mix for all.</summary>
internal sealed class RandomVNodeLog(Dice dice)
{
    private const int EntryCount = 300;
    private const long DayMs = 86_400_000;

    private readonly LeadingVNode _vnode = new(dice);
    private readonly List<JobCommand> _overtaken = [];
    private readonly int _entriesPerStep = dice.Pick(15, 40, int.MaxValue);
    private readonly long _stepMs = dice.Pick(8_000, 20_000, 600_000, 40 * DayMs);
    private bool _isClockAhead;

    public RecordedLog Write()
    {
        var mix = NextMix();
        var entries = new List<RecordedEntry>();
        while (entries.Count < EntryCount)
        {
            MoveClock();
            var batch = new CommandBatch();
            PlanRenewal()?.ForEach(command => batch.TryAdd(command));
            for (var count = dice.Pick(1, 1, 2, 3); batch.Count < count;)
            {
                if (NextCommand(mix) is { } command)
                {
                    batch.TryAdd(command with { Time = _vnode.Now });
                }
            }

            entries.Add(new RecordedEntry(batch.Payload.ToArray()));
            _vnode.Apply(entries[^1].Payload);
        }

        return new RecordedLog(dice.Seed, IsSystem: false, entries);
    }

    /// <summary>These commands must begin an entry, and no other command may overtake them.</summary>
    private List<JobCommand>? PlanRenewal() =>
        _vnode.State.Jobs.Lanes.Find(LaneRow.KeyOf(JobKey.Of("shop", "c", "{a}0"))) is { } lane && dice.OneIn(2)
            ? LaneMarks.PlanRenewal(_vnode.Machine, lane, _vnode.Now)
            : null;

    /// <summary>Returns the sources of commands, each as often as its weight says.</summary>
    private Func<JobCommand?>[] NextMix()
    {
        var requests = new RandomRequests(dice, _vnode);
        var attempts = new RandomAttempts(dice, _vnode);
        var schedules = new RandomSchedules(dice, _vnode);
        var upkeep = new RandomUpkeep(dice, _vnode);
        var scheduleWeight = dice.Pick(0, 0, 1, 6, 15);
        var operationWeight = dice.Pick(0, 0, 2, 6, 30);
        (Func<JobCommand?> Next, int Weight)[] sources =
        [
            (requests.Write, dice.Pick(2, 10, 20)),
            (requests.Change, dice.Pick(1, 3, 8)),
            (attempts.Claim, dice.Pick(5, 15)),
            (attempts.Outcome, dice.Pick(5, 15)),
            (attempts.LateReport, dice.Pick(0, 2)),
            (attempts.Other, dice.Pick(0, 2)),
            (schedules.Request, scheduleWeight),
            (schedules.Step, 2 * scheduleWeight),
            (upkeep.StartOperation, operationWeight),
            (upkeep.StepOperation, operationWeight),
            (upkeep.Restore, dice.Pick(0, 0, 5)),
            (upkeep.StepLanesAndWaits, dice.Pick(0, 1, 4)),
            (upkeep.Other, 1),
        ];
        return [.. sources.SelectMany(static source => Enumerable.Repeat(source.Next, source.Weight))];
    }

    /// <summary>Other commands overtake some of them, as they do between a leader's read and its proposal.</summary>
    private JobCommand? NextCommand(Func<JobCommand?>[] mix)
    {
        if (_overtaken is [var first, ..] && dice.OneIn(4))
        {
            _overtaken.RemoveAt(0);
            return first;
        }

        var command = dice.Pick(mix)();
        if (command is not null && dice.OneIn(10))
        {
            _overtaken.Add(command);
            return null;
        }

        return command;
    }

    private void MoveClock()
    {
        _vnode.Now += dice.OneIn(100) ? dice.Pick(90_000, -2_000) : 100 * dice.Below(5);
        if (dice.OneIn(_entriesPerStep))
        {
            _vnode.Now += _isClockAhead ? -_stepMs : _stepMs;
            _isClockAhead = !_isClockAhead;
        }
    }
}
