using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Tests.Jobs;

/// <content>The random commands.</content>
public sealed partial class ModelTests
{
    private JobCommand Draw(ref SplitMix64 draws)
    {
        var key = AVnode.Key("abcdefgh"[(int)draws.Below(8)].ToString());
        _model.Jobs.TryGetValue(key, out var job);
        var (time, version) = (_now - draws.Below(20), job?.Version ?? default);
        var expire = new ExpireJob { Time = time, Key = key, Version = version };
        var isNamed = draws.Chance(2, 3);
        var cancel = new CancelJob
        {
            Time = time,
            Key = key,
            RequestId = isNamed
                ? RequestId.Of(++_requests, 0)
                : RequestId.Drawn((ulong)draws.Below(2) * 10, ++_requests),
            IfMatch = draws.Chance(1, 6) ? job?.Version : null,
        };
        return draws.Below(32) switch
        {
            < 5 => DrawWrite(ref draws, As<CreateJob>(cancel)),
            < 7 => DrawWrite(ref draws, As<UpsertJob>(cancel)),
            7 => cancel,
            8 => DrawMove(ref draws, As<RunJobNow>(cancel)) with { TriggerTime = time },
            30 or 31 => DrawMove(ref draws, As<MoveJob>(cancel)),
            9 => As<RedriveJob>(cancel),
            < 17 => DrawClaim(ref draws, expire, job),
            < 23 => DrawOutcome(ref draws, expire),
            23 => expire,
            24 => draws.Chance(1, 4) ? new EndJobWithoutRoute { Time = time, Key = key, Version = version } : expire,
            25 => new RefileJob { Time = time, Key = key, Version = version, ToBacklog = draws.Chance(2, 3) },
            26 or 27 => DrawDueFloor(expire),
            28 => DrawRareOne(ref draws, time),
            _ => _recent.Count == 0 ? cancel : DrawRepeat(ref draws),
        };
    }

    private static T As<T>(ClientCommand asked)
        where T : ClientCommand, new() =>
        new() { Time = asked.Time, Key = asked.Key, RequestId = asked.RequestId, IfMatch = asked.IfMatch };

    /// <summary>A command of late once more; at times with its key alone and another content.</summary>
    private JobCommand DrawRepeat(ref SplitMix64 draws)
    {
        if (draws.Chance(1, 3) && _recent.FindAll(static recent => recent.RequestId.IsDrawn) is { Count: > 0 } drawn)
        {
            return drawn[^(int)draws.Between(1, Math.Min(60, drawn.Count))];
        }

        var repeat = _recent[^(int)draws.Between(1, Math.Min(60, _recent.Count))];
        return draws.Chance(1, 2) && _recent.FindLast(recent => recent.RequestId.Key > 0 && !recent.RequestId.IsDrawn)
            is { } asked
            ? asked with { RequestId = RequestId.Of(asked.RequestId.Key, draws.Next()) }
            : repeat;
    }

    private WriteJob DrawWrite(ref SplitMix64 draws, WriteJob asked)
    {
        var triggerTime = _now + draws.Between(-2_000, 2_000);
        var route = draws.Chance(2, 3) ? AVnode.Route : AVnode.OtherRoute;
        return asked with
        {
            TriggerTime = triggerTime,
            RouteRevision = new CommandNumber(draws.Below(40)),
            Content = new JobContent
            {
                Route = route,
                Mode = (DeliveryMode)draws.Below(3),
                Meta = new byte[draws.Below(9)],
                ExpireAfterMs = draws.Chance(1, 3) ? draws.Between(1, 4_000) : 0,
            },
            IfMatch = draws.Chance(1, 6) ? new CommandNumber(-1) : asked.IfMatch,
            Fingerprint = 1 + (UInt128)draws.Below(2),
        };
    }

    private RescheduleJob DrawMove(ref SplitMix64 draws, RescheduleJob asked) => asked with
    {
        TriggerTime = _now + draws.Between(-2_000, 2_000),
        RouteRevision = new CommandNumber(draws.Below(40)),
    };

    private static ClaimJob DrawClaim(ref SplitMix64 draws, VersionCommand head, ModelJob? job)
    {
        var mode = job is null or { Mode: DeliveryMode.RouteDefault } || draws.Chance(1, 20)
            ? (DeliveryMode)draws.Between(1, 2)
            : job.Mode;
        return new ClaimJob
        {
            Time = head.Time,
            Key = head.Key,
            Version = head.Version,
            Route = job?.Route ?? AVnode.Route,
            Attempt = (job?.ShownAttempts ?? 0) + (draws.Chance(1, 15) ? 2 : 1),
            Mode = mode,
            TimeoutMs = 1_000,
            AttemptsMax = 3,
            RetryForMs = 200_000,
            Due = job is not null && draws.Chance(3, 4) ? job.Due : head.Time,
            RouteCreated = new CommandNumber(draws.Chance(1, 6) ? draws.Below(40) : 0),
            SendBy = head.Time + 1_000,
            Supersedes = ClaimToSupersede(ref draws, job),
        };
    }

    private static CommandNumber ClaimToSupersede(ref SplitMix64 draws, ModelJob? job) =>
        job?.Claim is { } open && draws.Chance(1, 2) ? open.Number
        : job is not null && draws.Chance(1, 15) ? job.Version
        : default;

    private JobCommand DrawOutcome(ref SplitMix64 draws, ExpireJob head)
    {
        if (_claims.Count == 0)
        {
            return head;
        }

        var claim = _claims[^(int)draws.Between(1, Math.Min(6, _claims.Count))];
        return new RecordOutcome
        {
            Time = head.Time,
            Key = claim.Key,
            Version = claim.Version,
            Claim = claim.Number,
            Outcome = (OutcomeKind)draws.Between(1, 7),
            At = head.Time,
            HttpStatus = (ushort)draws.Between(200, 599),
            Error = (AttemptError)draws.Below(5),
            DurationMs = (int)draws.Below(100),
            Due = _now + draws.Below(3_000),
            WroteNothing = draws.Chance(1, 3),
        };
    }

    /// <summary>As a leader does: scan first, propose later, with the applied index of the scan.</summary>
    private JobCommand DrawDueFloor(JobCommand head)
    {
        var scan = _scan;
        var floor = _model.EarliestDue() ?? _now;
        _scan = scan is null || _machine.Applied - scan.Value.AsOf > 15 ? (floor, _machine.Applied) : null;
        return scan is { } found && _scan is null
            ? new AdvanceDueFloor { Time = head.Time, Floor = found.Floor, AsOf = found.AsOf }
            : head;
    }

    private JobCommand DrawRareOne(ref SplitMix64 draws, UnixMs time) => draws.Chance(1, 3)
        ? new FenceRoute
        {
            Time = time,
            Route = draws.Chance(1, 2) ? AVnode.Route : AVnode.OtherRoute,
            RouteRevision = new CommandNumber(draws.Below(20)),
        }
        : new AdvanceFinishedFloor
        {
            Time = time,
            Floor = _now - draws.Below(200_000),
            DeadFloor = _now - draws.Below(400_000),
        };
}
