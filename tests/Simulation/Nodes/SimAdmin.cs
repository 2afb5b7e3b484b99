using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The admin of the routes. It repeats each change with the same request id until it has a result.</summary>
public sealed class SimAdmin(SimRun run, ClusterPlan cluster, RouteLoad load, Func<bool> keepsDelivered) : ISimProcess
{
    private readonly Draws _draws = run.World.Draws.Workload;
    private readonly SimRouter _router = new(run, cluster, run.World.Draws.Workload.Next());
    private SystemCall? _open;
    private long _nextUs;

    /// <summary>The admin's machine.</summary>
    public SimHost Host { get; set; } = null!;

    /// <summary>Whether the run's load is over: the admin then only resumes paused routes.</summary>
    public bool IsCalm { get; set; }

    internal FenceRace? Race { get; init; }

    /// <inheritdoc/>
    public void Start(in ProcessStart start)
    {
        load.SetScripts();
        OnTimer();
    }

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        OnTimer();
    }

    /// <inheritdoc/>
    public void OnTimer()
    {
        if (_open is null && run.World.NowUs >= _nextUs)
        {
            Begin(IsCalm && load.AllPut ? load.NextResume() : load.Next());
        }

        _router.Advance(Host).ForEach(result => OnResult(result.Answer));
        _router.SetTimer(Host, _open is null ? _nextUs : long.MaxValue);
    }

    private void Begin(RoutePlan? change)
    {
        _nextUs = run.World.NowUs + 1_000_000;
        if (change is not null)
        {
            _router.Submit(Host, GroupId.System, _open = new SystemCall(CommandOf(change)), token: 0);
        }

        // New jobs would make each deletion without force fail.
        if (change is { Kind: RoutePlanKind.Delete, IsForced: true })
        {
            Race?.Begin(change.Route);
        }
    }

    private void OnResult(JobAnswer answer)
    {
        // The router's own Unavailable has no version.
        if (answer is { Code: ErrorCode.OutcomeUnknown } or { Code: ErrorCode.Unavailable, Version.Value: 0 })
        {
            _router.Submit(Host, GroupId.System, _open!, token: 0);
            return;
        }

        _open = null;
        load.Answered(answer.Code, answer.Version, answer.UnfinishedCount);
        _nextUs = run.World.NowUs + (1_000 * (load.AllPut && !IsCalm ? _draws.Between(5_000, 25_000) : 1));
    }

    private SystemCommand CommandOf(RoutePlan plan)
    {
        var key = RouteKey.Of(JobPlan.Database, plan.Route);
        SystemCommand command = plan.Kind switch
        {
            RoutePlanKind.Put => new PutRoute { Route = RouteOf(plan, key) },
            RoutePlanKind.Pause => new PauseRoute { Key = key },
            RoutePlanKind.Delete => new MarkRouteDeleting { Key = key, IsForced = plan.IsForced },
            _ => new ResumeRoute { Key = key },
        };
        return command with { RequestId = load.Request };
    }

    private Route RouteOf(RoutePlan plan, RouteKey key) => new()
    {
        Key = key,
        WebhookUrl = "http://recipient.test/hook",
        Mode = plan.IsAtMostOnce ? DeliveryMode.AtMostOnce : DeliveryMode.AtLeastOnce,
        TimeoutMs = plan.TimeoutMs,
        AttemptsMax = plan.AttemptsMax,
        BackoffInitialMs = plan.BackoffInitialMs,
        BackoffMaxMs = plan.BackoffMaxMs,
        Concurrency = plan.Concurrency,
        RatePerSecond = plan.RatePerSecond,
        KeepsDelivered = keepsDelivered(),
        OnDead = plan.OnDead is null ? default : RouteKey.Of(JobPlan.Database, plan.OnDead),
    };
}
