using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <content>The rule <c>on-dead</c>: each attempt that leaves a job dead or unknown creates exactly one notification if
/// the route asks for it. No other attempt does, and no notification is about a notification.</content>
public sealed partial class JobChecker
{
    private readonly Dictionary<string, CommandNumber> _onDeadSince = [];

    /// <summary>A put of a route was acknowledged. Once a route has <c>on_dead</c>, all later puts keep it.</summary>
    public void OnDeadSet(string route, string? onDead, CommandNumber revision)
    {
        if (onDead is not null)
        {
            _onDeadSince.TryAdd(route, revision);
        }
    }

    /// <summary>Runs before the model takes the command's step.</summary>
    private void CheckNotifications(GroupId group, CommandNumber number, JobCommand command, ApplyOutput output)
    {
        if (command is ClaimJob { OnDead: null } claim
            && _onDeadSince.TryGetValue(claim.Route.ToString(), out var since) && claim.RouteRevision >= since)
        {
            _violations.Add("on-dead", $"{claim.Key} is claimed without the on_dead of {claim.Route}");
        }

        if (command is not RecordOutcome outcome)
        {
            return;
        }

        var expected = RouteToNotify(group, outcome, output.Answers[number.Position].Answer);
        var created = output.Effects.FindAll(effect => effect.Kind == JobEffectKind.Armed && effect.Version == number);
        created.RemoveAll(job => output.ScheduleEvents.Exists(
            happened => happened.Kind is ScheduleEventKind.Alerted or ScheduleEventKind.Recovered
                && happened.Key == job.Key));
        if (created.Count != (expected is null ? 0 : 1) || created.Exists(job => job.Route.ToString() != expected))
        {
            _violations.Add("on-dead", $"{outcome.Outcome} of {outcome.Key} created {created.Count} notifications, "
                + $"expected: {expected ?? "none"}");
        }

        created.ForEach(job => Notified(group, job));
    }

    private string? RouteToNotify(GroupId group, RecordOutcome outcome, in JobAnswer answer)
    {
        var isGivenUp = answer is { IsOk: true, State: JobState.Dead or JobState.Unknown }
            && KeyOf(group, outcome.Key.ToString()).Row.Status == JobStatus.Claimed;
        if (!isGivenUp || _claims.GetValueOrDefault((group, outcome.Claim))?.Fact.OnDead is not { } route)
        {
            return null;
        }

        var isNotification =
            _versions.GetValueOrDefault((outcome.Key.ToString(), outcome.Version)) is { IsNotification: true };
        _reach.Hit(isNotification ? Reach.NotificationGivenUp : Reach.Notified);
        return isNotification ? null : route;
    }

    /// <summary>From here on, the rules for all jobs apply to the notification. An alert may share its command
    /// with a job of its schedule.</summary>
    internal void Notified(GroupId group, in JobEffect job, bool sharesCommand = false)
    {
        ClientCommitted(new ClientFact
        {
            Group = group,
            Number = job.Version,
            Request = RequestId.None,
            Key = job.Key.ToString(),
            Kind = JobActionKind.Create,
            IsOfOperation = sharesCommand,
            Answer = new AnswerFact { IsNew = true, Version = job.Version, Status = JobStatus.Scheduled },
            TimeMs = job.Due.Value,
            TriggerMs = job.Due.Value,
            Route = job.Route.ToString(),
        });
        var version = _versions[(job.Key.ToString(), job.Version)];
        (version.IsNotification, version.IsOfAnyLife) = (true, true);
    }
}
