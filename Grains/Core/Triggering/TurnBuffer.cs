using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Triggering;

/// <summary>Collects the commands, scans and sends of a turn. A group's commands become one proposal, unless they are
/// too large for one entry.</summary>
internal sealed class TurnBuffer(TriggerContext context)
{
    /// <summary>The most bytes of metas in the rows of one entry. Applying it may rewrite all in one step.</summary>
    public const int RowBytesMax = 4 << 20;

    private readonly List<LedGroup> _posting = [];
    private readonly CommandBatch _batch = new(context.Options.EntryBytesMax);
    private readonly List<ScanRequest> _scans = [];
    private readonly List<ReadySend> _sends = [];

    /// <summary>The deadline for proposing the posted commands; null if there are none.</summary>
    public MonoMs? ProposeAt { get; private set; }

    /// <summary>How many more jobs this turn may end without an attempt, or move to a backlog.</summary>
    public int MaintenanceLeft { get; set; }

    private TriggerOptions Options => context.Options;

    public void Hasten() => ProposeAt = ProposeAt is null ? null : context.Now;

    public void Post(LedGroup group, JobCommand command, ClaimRecord? claim = null) =>
        Add(group, command, claim, claim?.Bytes ?? 0);

    /// <summary>Posts a command that changes the row of a waiting job.</summary>
    public void Post(in PendingJob job, JobCommand command) => Add(job.Group, command, claim: null, job.Bytes);

    private void Add(LedGroup group, JobCommand command, ClaimRecord? claim, int rowBytes)
    {
        if (group.Posted.Count == 0)
        {
            _posting.Add(group);
        }

        group.Posted.Add((command, claim, rowBytes));
        var isDelivered = command is RecordOutcome { Outcome: OutcomeKind.Complete };
        var at = isDelivered ? NextStep(group) : context.Now;
        ProposeAt = MonoMs.Min(ProposeAt ?? at, at);
    }

    /// <summary>Requests a cursor's next page. The answer goes to <paramref name="onAnswer"/>, unless it is lost.
    /// </summary>
    public void Scan(LedGroup group, ScanCursor cursor, UnixMs toExclusive, int rowsMax, Action<ScanAnswer> onAnswer)
    {
        var id = context.NextId();
        group.Scans.Begin(id, cursor, context.Now + Options.ScanLostMs, onAnswer);
        _scans.Add(cursor.BeginScan(group.Id, id, toExclusive, rowsMax, context.Now));
    }

    public void Send(in ReadySend send) => _sends.Add(send);

    public void Flush(TriggerOutput output, bool areJobsQueued)
    {
        // A queued job may need the slot of a claim, which is free only when the outcome is applied.
        if (ProposeAt <= context.Now || areJobsQueued)
        {
            foreach (var group in _posting)
            {
                Propose(group, output);
            }

            _posting.Clear();
            ProposeAt = null;
        }

        _scans.MoveTo(output.Scans);
        _sends.MoveTo(output.Sends);
    }

    public byte[] Encode(JobCommand command)
    {
        _batch.Clear();
        _batch.TryAdd(WithRetention(command));
        return _batch.Payload.ToArray();
    }

    /// <summary>Puts the retention of a job's database into a command that may end the job.</summary>
    /// <remarks>A vnode removes the finished jobs of all databases at the same age. A database's own retention
    /// therefore shifts the job's finish time.</remarks>
    public JobCommand WithRetention(JobCommand command)
    {
        if (command is not KeyedCommand { NeedsRetention: true } keyed)
        {
            return command;
        }

        var terms = RetentionOf(keyed.Key, command.Time);
        terms = terms with { DeadExtraMs = keyed.MayEndDead ? terms.DeadExtraMs : 0, Refusal = command.Terms.Refusal };
        return terms == command.Terms ? command : command with { Terms = terms };
    }

    /// <summary>Returns the terms for a command about a job. It decodes the database's name only if necessary.
    /// </summary>
    public DatabaseTerms RetentionOf(JobKey job, UnixMs time) =>
        RetentionOf(context.Routes.Databases.HasRetention ? job.Database : "", time);

    /// <summary>Returns how a database's retention shifts the finish time of a job that ends at a time.</summary>
    public DatabaseTerms RetentionOf(string database, UnixMs time)
    {
        var (finishedMs, deadMs) = context.Routes.Databases.RetentionOf(database);
        return new DatabaseTerms(
            finishedMs is { } finished ? finished - Options.FinishedRetentionMs : 0,
            deadMs is { } dead ? dead - Options.DeadFloorLagMs : DatabaseTerms.Endless - time);
    }

    /// <summary>Returns the next claim step. Outcomes that wait for it share messages and syncs with claims.</summary>
    private MonoMs NextStep(LedGroup group)
    {
        var stepMs = Options.ClaimStepMs;
        return context.Now + ((stepMs - (group.Clock.Now.Value % stepMs)) % stepMs);
    }

    private void Propose(LedGroup group, TriggerOutput output)
    {
        var id = context.NextId();
        _batch.Clear();
        var entryRowBytes = 0;
        foreach (var (incomplete, claim, rowBytes) in group.Posted)
        {
            var command = WithRetention(incomplete);
            entryRowBytes += rowBytes;
            if (entryRowBytes > RowBytesMax || !_batch.TryAdd(command))
            {
                output.Proposals.Add(new TriggerProposal(group.Id, id, _batch.Payload.ToArray()));
                id = context.NextId();
                entryRowBytes = rowBytes;
                _batch.Clear();
                _batch.TryAdd(command);
            }

            OnProposed(claim, id);
        }

        if (_batch.Count > 0)
        {
            output.Proposals.Add(new TriggerProposal(group.Id, id, _batch.Payload.ToArray()));
        }

        group.Posted.Clear();
    }

    private static void OnProposed(ClaimRecord? claim, long proposalId)
    {
        if (claim is null)
        {
            return;
        }

        claim.ProposalId = proposalId;
        if (claim.Stage == ClaimStage.Ended)
        {
            claim.Stage = ClaimStage.Resolving;
        }
    }
}
