using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Primitives;

namespace TimeMachine.Releases;

/// <summary>The claims and outcomes of a leader, and the reports of workers.</summary>
internal sealed class RandomAttempts(Dice dice, LeadingVNode vnode)
{
    private readonly int _outcomesPerSuccess = dice.Pick(2, 2, 6);

    public JobCommand? Claim()
    {
        var due = vnode.PickJob(row => row is { IsUnfinished: true, IsParked: false } && row.Due <= vnode.Now);
        if (due is not var (key, row))
        {
            return null;
        }

        var open = vnode.State.Jobs.ClaimOf(key);
        if (open is not null && !dice.OneIn(8))
        {
            return null;
        }

        var isPulled = dice.OneIn(2);
        return new ClaimJob
        {
            Key = key,
            Version = row.Version,
            Attempt = (open?.Attempt ?? row.AttemptCount) + 1,
            Supersedes = open?.Number ?? CommandNumber.None,
            Route = row.Route,
            RouteRevision = vnode.RouteRevision,
            RouteCreated = dice.OneIn(20) ? vnode.RouteRevision : CommandNumber.None,
            Mode = row.Content.Mode == DeliveryMode.RouteDefault ? DeliveryMode.AtLeastOnce : row.Content.Mode,
            TimeoutMs = 10_000,
            AttemptsMax = dice.Pick(2, 100, 100),
            RetryForMs = 3_600_000,
            Due = row.Due,
            SendBy = vnode.Now + 500,
            OnDead = dice.OneIn(8) ? new OnDeadTerms(LeadingVNode.RouteOf("b"), VNodeCount: 1) : null,
            LeaseMs = isPulled ? 30_000 : 0,
            AwaitsReceipt = isPulled && dice.OneIn(8),
        };
    }

    public JobCommand? Outcome()
    {
        if (dice.PickFrom(vnode.State.Jobs.SortedClaims()) is not { } claim)
        {
            return null;
        }

        var row = vnode.State.Jobs.Find(claim.Key)!;
        var isLease = claim.LeaseMs > 0;
        var (kind, error) = dice.OneIn(_outcomesPerSuccess)
            ? (OutcomeKind.Complete, AttemptError.None)
            : NextFailure(isLease);
        return ReportOf(claim.Key, row, isLease) with { Claim = claim.Number, Outcome = kind, Error = error };
    }

    public JobCommand? LateReport()
    {
        if (vnode.PickJob(static row => row.LastClaim != CommandNumber.None) is not var (key, row))
        {
            return null;
        }

        var report = ReportOf(key, row, isLease: dice.OneIn(2));
        return report with { Claim = row.LastClaim, Outcome = OutcomeKind.Complete };
    }

    public JobCommand? Other()
    {
        if (vnode.PickJob(static row => row.IsUnfinished) is not var (key, row))
        {
            return null;
        }

        if (vnode.State.Jobs.ClaimOf(key) is { LeaseMs: > 0 } claim)
        {
            var note = dice.Pick(null, new WorkNote("packer", "3", Sequence: 1), new WorkNote(null) { Process = 5 });
            return new ExtendClaim { Key = key, Claim = claim.Number, LeaseMs = 60_000, Note = note };
        }

        var command = dice.Pick<VersionCommand>(
            new ExpireJob(),
            new RefileJob { ToBacklog = !row.InBacklog },
            new EndJobWithoutRoute { RouteCreated = dice.Pick(CommandNumber.None, vnode.RouteRevision) });
        return command with { Key = key, Version = row.Version, Terms = vnode.UsualTerms };
    }

    private (OutcomeKind Kind, AttemptError Error) NextFailure(bool isLease) => isLease
        ? dice.Pick(
            (OutcomeKind.Retry, AttemptError.Worker),
            (OutcomeKind.Retry, AttemptError.Worker),
            (OutcomeKind.Dead, AttemptError.Worker),
            (OutcomeKind.Retry, AttemptError.LeaseExpired),
            (OutcomeKind.Postpone, AttemptError.Postponed),
            (OutcomeKind.Release, AttemptError.None))
        : dice.Pick(
            (OutcomeKind.Retry, AttemptError.Status),
            (OutcomeKind.Retry, AttemptError.Timeout),
            (OutcomeKind.Dead, AttemptError.Status),
            (OutcomeKind.Unknown, AttemptError.LeaderLost),
            (OutcomeKind.Abandon, AttemptError.LeaderLost),
            (OutcomeKind.Release, AttemptError.None));

    private RecordOutcome ReportOf(JobKey key, JobRow row, bool isLease)
    {
        var hasDetails = isLease && dice.OneIn(2);
        var report = isLease ? new SettleLease { Route = row.Route, Salt = row.Salt } : new RecordOutcome();
        return report with
        {
            Key = key,
            Version = row.Version,
            Terms = vnode.UsualTerms,
            At = vnode.Now - 100,
            DurationMs = 100,
            Due = vnode.Now + dice.Pick(0, 1_000, 1_000, 4_000, 15_000),
            WroteNothing = !isLease && dice.OneIn(12),
            KeepsDelivered = dice.OneIn(2),
            Details = hasDetails ? AttemptDetails.Of("packer") : null,
            Progress = hasDetails ? dice.Pick(null, "4") : null,
        };
    }
}
