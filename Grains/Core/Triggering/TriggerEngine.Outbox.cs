using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <content>What leaves at the end of a turn: one proposal a group, unless it is too large for one entry.</content>
public sealed partial class TriggerEngine
{
    private readonly List<LedGroup> _posting = [];
    private readonly CommandBatch _batch = new();

    /// <summary>When the posted commands are proposed at the latest; null if there are none.</summary>
    private MonoMs? _proposeAt;

    /// <summary>The cluster's level: no command that needs a higher one is proposed.</summary>
    public FeatureLevel Level
    {
        get => _batch.Level;
        set => _batch.Level = value;
    }

    /// <summary>Lets the next <see cref="Advance"/> propose the waiting outcomes along with other writes.</summary>
    public void HastenOutcomes() => _proposeAt = _proposeAt is null ? null : _now;

    /// <summary>Puts a command into the group's next proposal.</summary>
    private void Post(LedGroup group, JobCommand command, ClaimRecord? claim = null)
    {
        if (group.Outbox.Count == 0)
        {
            _posting.Add(group);
        }

        group.Outbox.Add((command, claim));
        var isDelivered = command is { Kind: JobCommandKind.Outcome, Outcome: OutcomeKind.Complete };
        var at = isDelivered ? NextStep(group) : _now;
        _proposeAt = Earlier(_proposeAt ?? at, at);
    }

    /// <summary>Returns when the next jobs are claimed. Outcomes that wait until then share their messages and syncs.
    /// </summary>
    private MonoMs NextStep(LedGroup group)
    {
        var stepMs = _options.ClaimStepMs;
        return _now + ((stepMs - (group.Clock.Now.Value % stepMs)) % stepMs);
    }

    private void Flush(TriggerOutput output)
    {
        // A queued job may need the slot of a claim, which is free only when the outcome is applied.
        if (_proposeAt <= _now || _queuedCount > 0)
        {
            foreach (var group in _posting)
            {
                Propose(group, output);
            }

            _posting.Clear();
            _proposeAt = null;
        }

        TellOpen(output);
        SendForwards(output);
        _scans.MoveTo(output.Scans);
        _sends.MoveTo(output.Sends);
    }

    private void Propose(LedGroup group, TriggerOutput output)
    {
        var id = ++_ids;
        _batch.Clear();
        foreach (var (incomplete, claim) in group.Outbox)
        {
            var command = WithRetention(incomplete);
            if (!_batch.TryAdd(command))
            {
                output.Proposals.Add(new TriggerProposal(group.Id, id, _batch.Payload.ToArray()));
                id = ++_ids;
                _batch.Clear();
                _batch.TryAdd(command);
            }

            OnProposed(claim, id);
        }

        if (_batch.Count > 0)
        {
            output.Proposals.Add(new TriggerProposal(group.Id, id, _batch.Payload.ToArray()));
        }

        group.Outbox.Clear();
    }

    private static void OnProposed(ClaimRecord? claim, long proposalId)
    {
        if (claim is null)
        {
            return;
        }

        claim.ProposalId = proposalId;
        claim.Stage = claim.Stage == ClaimStage.Ended ? ClaimStage.Resolving : claim.Stage;
    }
}
