using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Applies the readable entries to a vnode that has lost rows or entries.</summary>
/// <remarks>A command may now have another effect than it had at first. The job is then put in doubt, unless a later
/// command shows how it has ended.</remarks>
internal sealed class VNodeReplay(RepairedVNode vnode, SalvagedJobs jobs, bool hasTrueNumbers)
{
    /// <summary>The jobs that a request has written here, although a lost row may have refused it at first. The value
    /// is whether the request had a condition, as a create has. Without one, only an open retry refuses it.</summary>
    private readonly Dictionary<JobKey, bool> _unconfirmed = [];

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

        foreach (var key in _unconfirmed.Where(static job => job.Value).Select(static job => job.Key).Order())
        {
            vnode.Doubt(key);
        }
    }

    private static bool HasCondition(ClientCommand command) =>
        command is not (UpsertJob or DebounceJob) || command.IfMatch is not null;

    /// <summary>A lost entry may have cancelled any job.</summary>
    private void DoubtAll(LogIndex lost)
    {
        State.Applied = lost;
        AfterLostEntries = CommandNumber.At(lost + State.NumbersAhead + 1, 0);
        foreach (var row in RowPages.Read(State.Store, RowSpace.Jobs))
        {
            vnode.Doubt(RowKeys.JobOf(row.Key.Span[1..]));
        }
    }

    private void Apply(LogEntry entry)
    {
        var commands = SalvagedLog.CommandsOf(entry);
        var dependsOnLoss = commands.Select(DependsOnLostState).ToList();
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
                OnAccepted(command, dependsOnLoss[position]);
            }
        }
    }

    private void OnAccepted(JobCommand command, bool dependsOnLoss)
    {
        if (command is ClientCommand request
            && (dependsOnLoss || (_unconfirmed.ContainsKey(request.Key) && !HasCondition(request))))
        {
            _unconfirmed[request.Key] = HasCondition(request);
        }
        else if (command is ClaimJob claim)
        {
            // The leader has seen this version, so the request had written it at first too.
            _unconfirmed.Remove(claim.Key);
        }
    }

    /// <summary>Returns whether a request that now succeeds may have been refused because of a row that is lost. For
    /// example, a repeated create would bring back a job that was delivered.</summary>
    private bool DependsOnLostState(JobCommand command)
    {
        if (command is not ClientCommand client || command is CancelJob)
        {
            return false;
        }

        var isUnknown = AfterLostEntries != CommandNumber.None
            || vnode.Lost.Contains(client.Key)
            || !jobs.IsIdCertain(client.Key);
        return isUnknown && State.Jobs.Find(client.Key) is not { IsUnfinished: true };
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
