using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>A request in flight, with all of its tries.</summary>
internal sealed class RoutedRequest(ulong token, GroupCall call, GroupId group, MonoMs now)
{
    private GroupCall? _call = call;

    public ulong Token { get; } = token;

    public GroupCall Call => _call ?? throw new InvariantViolationException("The request has ended.");

    public GroupId Group { get; } = group;

    public MonoMs SubmittedAt { get; } = now;

    public int Attempts { get; set; }

    /// <summary>Consecutive refusals, for the backoff.</summary>
    public int Refusals { get; set; }

    /// <summary>The try whose response is awaited; 0 for none.</summary>
    public ulong CurrentTry { get; set; }

    /// <summary>The tries without a definite response, including the current one.</summary>
    public List<(ulong TryId, NodeId Node)> OpenTries { get; } = new(capacity: 1);

    /// <summary>Identifies the request's newest entry in the deadline queue. Older entries are stale.</summary>
    public long Wake { get; set; }

    /// <summary>Whether no further try may be sent, so that only the open tries can decide the result.</summary>
    public bool IsAtLimit { get; set; }

    /// <summary>Whether a final refusal arrived while an earlier try may still take effect.</summary>
    public bool IsRefused { get; set; }

    public JobAnswer Refusal { get; set; }

    /// <summary>Whether the last try that had no effect was refused with Overloaded.</summary>
    public bool WasOverloaded { get; set; }

    public bool IsOver => _call is null;

    /// <summary>Drops the call and its meta, because a stale deadline may keep the request for seconds.</summary>
    public void End() => _call = null;
}
