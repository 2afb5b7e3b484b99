using TimeMachine.Core.Triggering;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Nodes;

/// <content>Checks that the hold of a route ends once its recipient accepts jobs again.</content>
public sealed partial class SimNode
{
    /// <summary>One accepted probe ends a hold. A node that was paused may count the first ones as timeouts.</summary>
    private const int AcceptedProbesMax = 2;

    /// <summary>A route whose recipient asked for time may stay held for this many further jobs.</summary>
    private static readonly int PacedJobs = new TriggerOptions().PacedJobs;

    /// <summary>A node may end an attempt by itself if the sender's report is later than this.</summary>
    private static readonly int ReportLateMsMax = new TriggerOptions().AttemptGraceMs / 2;

    private readonly Dictionary<string, Probing> _probings = [];

    private long NowUs => _observer.Violations.NowUs;

    private bool IsHeld(string route) => _core!.Trigger.ListHeld().Exists(held => held.ToString() == route);

    /// <summary>Each revision of a route has its own hold.</summary>
    private bool IsHeld(SendInfo send) => _core!.Trigger.ListHeld().Exists(held => held.ToString() == send.Route
        && _core.Routes.TryGet(held, out var route) && route.Revision == send.RouteRevision);

    private void NoteFailure(string route, bool asksForTime) => _probings[route] = new Probing(
        AcceptedCount: 0, NowUs, asksForTime || _probings.GetValueOrDefault(route).MayBePaced);

    private void CheckHold(SendRecord send)
    {
        var route = send.Info.Route;
        if (!send.SawSuccess)
        {
            NoteFailure(route, asksForTime: send.Plan.RetryAfterSeconds > 0);
            return;
        }

        if (!_probings.TryGetValue(route, out var probing) || send.StartUs < probing.LastEndUs)
        {
            return;
        }

        if (!IsHeld(route))
        {
            _probings.Remove(route);
            return;
        }

        var count = probing.AcceptedCount + 1;
        _probings[route] = probing with { AcceptedCount = count, LastEndUs = NowUs };
        if (count > AcceptedProbesMax + (probing.MayBePaced ? PacedJobs : 0))
        {
            _run.World.Violate("hold-kept", $"node {Id} holds {route} after {count} accepted probes");
        }
    }

    /// <summary>The requests of a route since its last failure. Requests that overlap count as one.</summary>
    private readonly record struct Probing(int AcceptedCount, long LastEndUs, bool MayBePaced);
}
