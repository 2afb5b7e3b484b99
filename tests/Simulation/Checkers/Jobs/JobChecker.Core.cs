using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Flow;
using TimeMachine.Simulation.Hours;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>The hook in the core's own types: it decodes the committed commands itself.</summary>
public sealed partial class JobChecker
{
    /// <summary>The checker of the jobs of pull routes, which this checker does not follow.</summary>
    public LeaseChecker Leases => field ??= new LeaseChecker(_options, _violations, _reach);

    /// <summary>The checker of lanes and debounced jobs, which this checker does not follow either.</summary>
    internal FlowChecker Flow => field ??= new FlowChecker(_options, _violations);

    /// <summary>The checker of the jobs of routes with opening hours.</summary>
    internal HoursChecker Hours => field ??= new HoursChecker(_options, _violations);

    /// <summary>
    /// A vnode's entry of commands was applied: call it only when <c>RaftChecker.Applied</c> says that its index is
    /// new.
    /// </summary>
    /// <param name="group">The vnode's group.</param>
    /// <param name="index">The entry's index.</param>
    /// <param name="term">The entry's term.</param>
    /// <param name="payload">The entry's payload.</param>
    /// <param name="output">What the state machine gave out for this entry alone.</param>
    public void EntryApplied(
        GroupId group, LogIndex index, Term term, ReadOnlyMemory<byte> payload, ApplyOutput output)
    {
        TermApplied(group, term);
        _writingIndex = index;
        var rows = Operations.RowsOf(group);
        if (payload.IsEmpty)
        {
            rows.Apply(term, [], payload);
            return;
        }

        if (CommandBatch.TryDecode(payload.Span, out var commands) != ErrorCode.None)
        {
            _violations.Add("format", $"entry {index} of group {group} cannot be decoded");
            return;
        }

        if (output.Answers.Count != commands.Count)
        {
            _violations.Add("format", $"entry {index} of group {group}: {commands.Count} commands, "
                + $"{output.Answers.Count} answers");
            return;
        }

        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i] is KeyedCommand pulled && WorkPlan.Has(pulled.Key))
            {
                AgeOf(group, pulled.Time.Value);
                Leases.Committed(CommandNumber.At(index, i), pulled, output.Answers[i].Answer);
                continue;
            }

            if (commands[i] is KeyedCommand flowing && FlowPlan.Has(flowing.Key))
            {
                AgeOf(group, flowing.Time.Value);
                Flow.Committed(group, term, CommandNumber.At(index, i), flowing, output.Answers[i].Answer);
                continue;
            }

            if (commands[i] is KeyedCommand timed && HoursPlan.Has(timed.Key))
            {
                AgeOf(group, timed.Time.Value);
                Hours.Attempts.Committed(group, CommandNumber.At(index, i), timed, output.Answers[i].Answer);
                continue;
            }

            CheckNotifications(group, CommandNumber.At(index, i), commands[i], output);
            Committed(group, CommandNumber.At(index, i), term, (commands[i], output.Answers[i].Answer));
            Operations.Committed(rows, commands, i, output);
            Schedules.Committed(group, CommandNumber.At(index, i), commands[i], output.Answers[i].Answer, output);
            Alerts.Committed(group, CommandNumber.At(index, i), commands[i], output);
        }

        var endings = LastAttemptChecker.EndingsOf(rows.Machine, commands);
        rows.Apply(term, commands, payload);
        endings.ForEach(outcome => LastAttemptChecker.Check(outcome, rows, _violations));
        Searches.CheckCounters(rows);
        NoteArmed(output);
        CheckDueFloors(group, commands, output);
    }

    /// <summary>An answer as the checkers keep it: of the state machine, or of a router to its client.</summary>
    public static AnswerFact FactOf(in JobAnswer answer) => new()
    {
        Code = answer.Code,
        IsNew = answer.IsNew,
        Version = answer.Version,
        Status = (JobStatus)(byte)answer.State,
        IsWon = answer.Cancel == CancelResult.Won,
        IsStopped = answer.Cancel == CancelResult.Stopped,
    };

    private void NoteArmed(ApplyOutput output)
    {
        foreach (var effect in output.Effects)
        {
            if (effect.Kind == JobEffectKind.Armed && _keys.TryGetValue(effect.Key.ToString(), out var key))
            {
                key.Armed = (effect.Due.Value, effect.InBacklog);
            }
        }
    }

    /// <summary>A due floor that moved hides no job that waits in the due index.</summary>
    private void CheckDueFloors(GroupId group, IReadOnlyList<JobCommand> commands, ApplyOutput output)
    {
        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i] is AdvanceDueFloor advance && output.Answers[i].Answer.IsOk)
            {
                CheckDueFloor(group, advance.Floor.Value);
            }
        }
    }

    private void CheckDueFloor(GroupId group, long floorMs)
    {
        foreach (var key in _keys.Values)
        {
            var isWaiting = key.Row.Status is JobStatus.Scheduled or JobStatus.Retrying;
            if (key.Group == group && isWaiting && key.Armed is { InBacklog: false } armed && armed.DueMs < floorMs)
            {
                _violations.Add("due-floor", $"{key.Key} waits for {armed.DueMs}, below the due floor {floorMs}");
            }
        }
    }

    private void Committed(GroupId group, CommandNumber number, Term term, (JobCommand Command, JobAnswer Answer) item)
    {
        var (command, answer) = item;
        if (command.Time != default)
        {
            AgeOf(group, command.Time.Value);
        }

        switch (command)
        {
            case ClientCommand asked:
                CheckFence(group, asked, answer);
                ClientCommitted(ClientFactOf(group, number, asked, answer));
                break;
            case ClaimJob claim:
                ClaimCommitted(ClaimFactOf(group, number, term, claim) with
                {
                    TookEffect = answer.IsOk,
                    EndsForRoute = answer.Code == ErrorCode.RouteDeleted,
                });
                break;
            case RecordOutcome outcome:
                OutcomeCommitted(OutcomeFactOf(group, number, outcome, answer));
                break;
            case EndJob end:
                var kind = end is ExpireJob ? JobActionKind.Expire : JobActionKind.RouteGone;
                var fact = new SystemFact(group, number, end.Key.ToString(), end.Version, kind, answer.IsOk);
                SystemCommitted(fact with { Term = term });
                break;
            case RefileJob refile:
                _reach.Hit(Reach.RefiledToBacklog, answer.IsOk && refile.ToBacklog ? 1 : 0);
                break;
            case FenceRoute fence:
                RouteFenced(group, fence.Route.ToString(), fence.RouteRevision, answer.UnfinishedCount);
                break;
            case RewindLanes rewind:
                Flow.Lanes.Rewound(rewind);
                break;
            case RewindWaits rewind:
                Rewound(rewind);
                break;
            case ScheduleCommand or AdvanceSchedule or AdvanceDueFloor:
            case PutOperation or AdvanceOperation or AdvanceFinishedFloor or ForgetLeftovers:
                // Other checks follow these commands.
                break;
            default:
                throw new InvariantViolationException($"unknown command {command.Kind}");
        }
    }

    private static ClientFact ClientFactOf(
        GroupId group, CommandNumber number, ClientCommand command, in JobAnswer answer)
    {
        var (write, move) = (command as WriteJob, command as RescheduleJob);
        var content = write?.Content ?? JobContent.None;
        return new ClientFact
        {
            Group = group,
            Number = number,
            Request = command.RequestId,
            Key = command.Key.ToString(),
            Kind = command switch
            {
                CreateJob => JobActionKind.Create,
                UpsertJob => JobActionKind.Upsert,
                CancelJob => JobActionKind.Cancel,
                RunJobNow => JobActionKind.RunNow,
                RedriveJob => JobActionKind.Redrive,
                MoveJob => JobActionKind.Move,
                ReplayJob => JobActionKind.Replay,
                _ => throw new InvariantViolationException($"unknown command {command.Kind}"),
            },
            Answer = FactOf(answer),
            TimeMs = command.Time.Value,
            Fingerprint = FingerprintOf(write?.Fingerprint ?? 0),
            IfMatch = command.IfMatch ?? default,
            TriggerMs = (write?.TriggerTime ?? move?.TriggerTime ?? default).Value,
            Route = content.Route.ToString(),
            RouteRevision = write?.RouteRevision ?? move?.RouteRevision ?? default,
            ExpireAfterMs = content.ExpireAfterMs,
        };
    }

    /// <summary>A request's fingerprint as the checkers keep it: never 0.</summary>
    public static ulong FingerprintOf(UInt128 fingerprint) => (ulong)fingerprint | 1;

    private static ClaimFact ClaimFactOf(GroupId group, CommandNumber number, Term term, ClaimJob command) => new()
    {
        Group = group,
        Number = number,
        Term = term,
        Key = command.Key.ToString(),
        Version = command.Version,
        TookEffect = true,
        Attempt = command.Attempt,
        Route = command.Route.ToString(),
        RouteRevision = command.RouteRevision,
        IsAtMostOnce = command.Mode == DeliveryMode.AtMostOnce,
        DueMs = command.Due.Value,
        TimeMs = command.Time.Value,
        SendByMs = command.SendBy.Value,
        Supersedes = command.Supersedes,
        AttemptsMax = command.AttemptsMax,
        OnDead = command.OnDead?.Route.ToString(),
    };

    private static OutcomeFact OutcomeFactOf(
        GroupId group, CommandNumber number, RecordOutcome command, in JobAnswer answer) => new()
        {
            Group = group,
            Number = number,
            Key = command.Key.ToString(),
            Version = command.Version,
            Claim = command.Claim,
            Kind = (OutcomeFactKind)(byte)command.Outcome,
            TookEffect = answer.IsOk,
            Result = (JobStatus)(byte)answer.State,
            TimeMs = command.Time.Value,
            EndMs = command.At.Value + command.DurationMs,
            NextDueMs = command.Due.Value,
            WroteNothing = command.WroteNothing,
            KeepsDelivered = command.KeepsDelivered,
            IsRouteGone = command.Error == AttemptError.RouteDeleted,
        };
}
