using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>The new state of a vnode, and the changes that a repair makes to it outside the log.</summary>
internal sealed class RepairedVNode(JobStateMachine machine, UnixMs now)
{
    /// <summary>Further lost jobs are only counted, and a restore may then fill any job.</summary>
    private const int LostKeysMax = 100_000;

    private readonly HashSet<JobKey> _lost = [];

    public JobStateMachine Machine => machine;

    public ApplyContext State => machine.VNode;

    /// <summary>The jobs that are known to have existed, and have no row.</summary>
    public IReadOnlySet<JobKey> Lost => _lost;

    /// <summary>How many more such jobs there are.</summary>
    public long UnlistedLostCount { get; private set; }

    /// <summary>Selects the current rules for the repair's own changes. A replayed entry follows those of its own
    /// version instead.</summary>
    public void UseRulesOfRepair()
    {
        State.Rules = ReplayRules.Current;
        State.Jobs.Finished.BeginEntry(State.Rules);
    }

    /// <summary>Runs a change with the steps that begin and end each command, such as giving out places in lanes.
    /// </summary>
    public void Change(UnixMs time, Action change)
    {
        // A floor of 0 is refused, so this command has no effect.
        var idle = new AdvanceDueFloor { Time = time };
        State.Output = new ApplyOutput();
        UseRulesOfRepair();
        State.Apply(idle, position: 0);
        change();
        State.Apply(idle, position: 0);
    }

    /// <summary>Puts a job in doubt, unless it is missing or can no longer be sent.</summary>
    /// <param name="key">The job.</param>
    /// <param name="mayBeRedriven">Whether a dead job is in doubt too.</param>
    public void Doubt(JobKey key, bool mayBeRedriven = false)
    {
        if (State.Jobs.Find(key) is not { } row || !(mayBeRedriven ? Doubts.CanApplyTo(row) : row.IsUnfinished))
        {
            return;
        }

        Change(State.Time, () =>
        {
            var isCancelled = State.Jobs.ClaimOf(key) is { IsStopped: true } && row.Successor is null;
            State.Jobs.DropClaim(key, row);
            if (isCancelled)
            {
                State.Finish(key, row, row, JobState.Cancelled);
            }
            else
            {
                State.Jobs.Put(key, row, Doubts.Of(row, now));
            }
        });
    }

    /// <summary>Ends a job in doubt whose version the log shows as delivered.</summary>
    public void SettleAsDelivered(JobKey key, CommandNumber version)
    {
        if (State.Jobs.Find(key) is { } row && Doubts.IsInDoubt(row) && row.Version == version)
        {
            var delivered = row with { Attempts = [] };
            Change(State.Time, () => State.Finish(key, row, delivered, JobState.Delivered));
        }
    }

    public void NoteLost(JobKey key)
    {
        if (_lost.Count < LostKeysMax)
        {
            _lost.Add(key);
        }
        else if (!_lost.Contains(key))
        {
            UnlistedLostCount++;
        }
    }

    /// <summary>Notes that a lost job had ended, so that it does not count as lost.</summary>
    public void NoteEnded(JobKey key) => _lost.Remove(key);
}
