using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Applies the readable entries to a vnode that has lost rows or entries.</summary>
/// <remarks>A command may now have another effect than it had at first. The job is then put in doubt, unless a later
/// command shows how it has ended.</remarks>
internal sealed class VNodeReplay(RepairedVNode vnode, SalvagedJobs jobs, bool hasTrueNumbers)
{
    /// <summary>The jobs that a request has written here, although lost state may have refused it at first.</summary>
    private readonly Dictionary<JobKey, Trust> _unconfirmed = [];

    /// <summary>How far a request that succeeds here can be trusted to have succeeded at first.</summary>
    private enum Trust
    {
        /// <summary>Its job's state is known.</summary>
        Full,

        /// <summary>It has no condition, so only a later command can show that it was refused.</summary>
        UntilContradicted,

        /// <summary>For example, a repeated create would bring back a job that was delivered.</summary>
        None,
    }

    /// <summary>The first command number after the last lost entry; none if no entry is lost.</summary>
    public CommandNumber AfterLostEntries { get; private set; }

    private ApplyContext State => vnode.State;

    public void Run(SalvagedLog log)
    {
        var lastLost = log.FindLastLost(State.Applied);
        foreach (var entry in log.After(State.Applied))
        {
            if (entry.Index > lastLost && AfterLostEntries == CommandNumber.None)
            {
                DoubtAll(lastLost.Value);
            }

            State.Applied = new LogIndex(entry.Index.Value - 1);
            Apply(entry);
        }

        if (lastLost is { } lost && AfterLostEntries == CommandNumber.None)
        {
            DoubtAll(lost);
        }

        var untrusted = _unconfirmed.Where(static job => job.Value == Trust.None);
        foreach (var key in untrusted.Select(static job => job.Key).Order())
        {
            vnode.Doubt(key);
        }
    }

    /// <summary>A lost entry may have cancelled or redriven any job.</summary>
    private void DoubtAll(LogIndex lost)
    {
        State.Applied = lost;
        AfterLostEntries = CommandNumber.At(lost + State.NumbersAhead + 1, 0);
        foreach (var row in RowPages.Read(State.Store, RowSpace.Jobs))
        {
            vnode.Doubt(RowKeys.JobOf(row.Key.Span[1..]), mayBeRedriven: true);
        }
    }

    private void Apply(LogEntry entry)
    {
        var commands = SalvagedLog.CommandsOf(entry);
        var trusts = commands.Select(TrustIn).ToList();
        var output = new ApplyOutput();
        vnode.Machine.Apply(entry.Index, entry.Term, (EntryKind)entry.Kind, entry.Payload, output);
        foreach (var (position, command) in commands.Index())
        {
            if (!output.Answers[position].Answer.IsOk)
            {
                OnRefused(command);
            }
            else
            {
                OnAccepted(command, trusts[position]);
            }
        }
    }

    private Trust TrustIn(JobCommand command)
    {
        if (command is not ClientCommand request || command is CancelJob)
        {
            return Trust.Full;
        }

        var row = State.Jobs.Find(request.Key);
        var isUnknown = AfterLostEntries != CommandNumber.None
            || vnode.Lost.Contains(request.Key)
            || !jobs.IsIdCertain(request.Key);
        if (!isUnknown || (row is { IsUnfinished: true } && !_unconfirmed.ContainsKey(request.Key)))
        {
            return Trust.Full;
        }

        // An attempt refuses a replacement, and a job that was due may have had one.
        var mayHaveBeenBusy = row is not null && Doubts.IsInDoubt(row) && row.TriggerTime <= request.Time;
        return request switch
        {
            DebounceJob { IfMatch: null } => Trust.UntilContradicted,
            UpsertJob { IfMatch: null } when !mayHaveBeenBusy => Trust.UntilContradicted,
            _ when row is { IsUnfinished: true } => _unconfirmed[request.Key],
            _ => Trust.None,
        };
    }

    private void OnAccepted(JobCommand command, Trust trust)
    {
        if (command is ClaimJob claim)
        {
            // The claim proves that the original request succeeded.
            _unconfirmed.Remove(claim.Key);
        }
        else if (trust != Trust.Full)
        {
            _unconfirmed[((KeyedCommand)command).Key] = trust;
        }
    }

    private void OnRefused(JobCommand command)
    {
        switch (command)
        {
            case AdvanceOperation step when State.Operations.Find(step.Operation)?.StepCount > step.Step:
                break;
            case AdvanceOperation step:
                step.Items.ToList().ForEach(item => vnode.Doubt(item.Key));
                break;
            case RecordOutcome { Outcome: OutcomeKind.Complete } outcome:
                OnDelivered(outcome);
                break;
            case CancelJob cancel when State.Jobs.Find(cancel.Key) is null:
                vnode.NoteEnded(cancel.Key);
                break;
            case ClaimJob claim when State.Jobs.Find(claim.Key) is null:
                vnode.NoteLost(claim.Key);
                break;
            case KeyedCommand keyed when NamesLostState(keyed):
                vnode.Doubt(keyed.Key);
                break;
            default:
                // The command was refused at first too, or a lost row only makes it unnecessary.
                break;
        }
    }

    private void OnDelivered(RecordOutcome outcome)
    {
        vnode.NoteEnded(outcome.Key);
        if (!hasTrueNumbers || State.Jobs.Find(outcome.Key)?.Version <= outcome.Version)
        {
            vnode.Doubt(outcome.Key);
            vnode.SettleAsDelivered(outcome.Key, outcome.Version);
        }
    }

    /// <summary>Returns whether a command names a version or an attempt that its job has not reached here.</summary>
    private bool NamesLostState(KeyedCommand command) => State.Jobs.Find(command.Key) is { } row && command switch
    {
        ClaimJob or ClientCommand { IfMatch.Value: > 0 } when !hasTrueNumbers => true,
        ClaimJob claim when claim.Version == row.Version => claim.Attempt > State.Jobs.AttemptsOf(claim.Key, row),
        ClaimJob claim => claim.Version > row.NewestVersion || _unconfirmed.ContainsKey(claim.Key),
        ClientCommand client => client.IfMatch > row.NewestVersion,
        _ => false,
    };
}
