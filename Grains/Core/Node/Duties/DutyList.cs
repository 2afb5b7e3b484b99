using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>Passes each event to all duties of a node, in a fixed order. <see cref="Duty"/> describes the events.
/// </summary>
internal sealed class DutyList
{
    private Duty[] _duties = [];

    public bool MayRest => Array.TrueForAll(_duties, static duty => duty.MayRest);

    /// <summary>Sets the duties. The list exists before them, because the parts that they use report to it.</summary>
    public void Start(params Duty[] duties)
    {
        Invariant.Require(_duties.Length == 0);
        _duties = duties;
    }

    public bool HasWork(MonoMs now)
    {
        foreach (var duty in _duties)
        {
            if (duty.HasWork(now))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the earliest deadline of a duty, but no later time than <paramref name="latest"/>.</summary>
    public MonoMs NextDeadline(MonoMs latest, MonoMs now)
    {
        foreach (var duty in _duties)
        {
            var next = duty.NextDeadline(now);
            latest = MonoMs.Min(latest, next);
        }

        return latest;
    }

    /// <summary>Returns the names of the duties that have work.</summary>
    public string Describe(MonoMs now) => string.Join(
        ", ", Array.ConvertAll(Array.FindAll(_duties, duty => duty.HasWork(now)), static duty => duty.GetType().Name));

    public void Advance(MonoMs now, NodeOutput output)
    {
        foreach (var duty in _duties)
        {
            duty.Advance(now, output);
        }
    }

    public void OnEngineAdvanced(EngineOutput output, MonoMs now)
    {
        foreach (var duty in _duties)
        {
            duty.OnEngineAdvanced(output, now);
        }
    }

    public void OnOpened(GroupReplica replica)
    {
        foreach (var duty in _duties)
        {
            duty.OnOpened(replica);
        }
    }

    public void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        foreach (var duty in _duties)
        {
            duty.OnApplied(applied, now);
        }
    }

    public void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        foreach (var duty in _duties)
        {
            duty.OnLeading(replica, core, now);
        }
    }

    public void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        foreach (var duty in _duties)
        {
            duty.OnLeadingEnded(replica, now, output);
        }
    }

    /// <returns>None, or the reason why the message was dropped.</returns>
    public ErrorCode Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        foreach (var duty in _duties)
        {
            if (duty.Receive(message, now, output) is { } code)
            {
                return code;
            }
        }

        return ErrorCode.MalformedFormat;
    }
}
