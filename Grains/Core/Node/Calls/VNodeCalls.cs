using TimeMachine.Core.Calls;

namespace TimeMachine.Core.Node;

/// <summary>Passes each call for a vnode to the class that serves its kind.</summary>
internal sealed class VNodeCalls : IWriteOwner
{
    private readonly NodeContext _node;
    private readonly KeyReads _keyReads;
    private readonly JobWrites _jobWrites;
    private readonly ScheduleWrites _scheduleWrites;
    private readonly OperationWrites _operationWrites;
    private readonly LongReads _longReads;
    private readonly RestoreWrites _restoreWrites;
    private readonly LaneChanges _laneChanges;
    private readonly LeaseCalls _leaseCalls;
    private readonly ColdCalls _coldCalls;
    private readonly MemoryWaits _memoryWaits;

    public VNodeCalls(
        NodeContext node,
        RouteWaits routeWaits,
        LimitedWrites limited,
        Leases leases,
        MemoryWaits memory,
        WaitRewinds rewinds)
    {
        _node = node;
        _memoryWaits = memory;
        _leaseCalls = new LeaseCalls(node, leases);
        _coldCalls = new ColdCalls(node, this);
        _keyReads = new KeyReads(node);
        _jobWrites = new JobWrites(node, _keyReads, routeWaits, limited);
        _scheduleWrites = new ScheduleWrites(node, _keyReads, routeWaits, limited, rewinds);
        _operationWrites = new OperationWrites(node);
        _longReads = new LongReads(node);
        _restoreWrites = new RestoreWrites(node, limited);
        _laneChanges = new LaneChanges(node, limited);
    }

    public bool HasWork => _longReads.HasWork;

    /// <inheritdoc cref="LongReads.Advance"/>
    public void Advance(MonoMs now, NodeOutput output) => _longReads.Advance(now, output);

    public void Serve(ulong token, GroupId group, GroupCall call, MonoMs now, NodeOutput output)
    {
        if (!_node.Calls.MayServe(token, group, output))
        {
            return;
        }

        if (call is not KeyedCall keyed || !_coldCalls.TryDefer(token, group, keyed, output))
        {
            Dispatch(token, group, call, now, output);
        }
    }

    void IWriteOwner.Serve(ulong token, GroupId group, KeyedCall call, MonoMs now, NodeOutput output) =>
        Dispatch(token, group, call, now, output);

    private void Dispatch(ulong token, GroupId group, GroupCall call, MonoMs now, NodeOutput output)
    {
        switch (call)
        {
            case { IsRead: false } when _node.IsFirstStart:
                OpenCalls.Refuse(token, ErrorCode.Unavailable, output);
                break;
            case KeyedCall { IsNewWork: true } when _node.Replicas[group].Store.IsBehind:
                OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
                break;
            case KeyedCall { IsNewWork: true } work when _memoryWaits.MustDefer:
                _memoryWaits.Defer(new WriteCall(this, token, group, work), now);
                break;
            case JobRequest or CreateJobBlock:
                _jobWrites.Serve(token, group, (KeyedCall)call, now, output);
                break;
            case KeyedRead read:
                _keyReads.Serve(token, group, read, output);
                break;
            case LongRead read:
                _longReads.Serve(token, group, read, output);
                break;
            case ChangeSchedule change:
                _scheduleWrites.Serve(token, group, change, now, output);
                break;
            case RestoreJobBlock or FillVNode:
                _restoreWrites.Serve(token, group, (KeyedCall)call, now, output);
                break;
            case ChangeOperation change:
                _operationWrites.Serve(token, group, change, now, output);
                break;
            case ChangeLane change:
                _laneChanges.Serve(token, group, change, now, output);
                break;
            case LeaseCall lease:
                _leaseCalls.Serve(token, group, lease, now, output);
                break;
            default:
                throw new InvariantViolationException($"No vnode serves {call.GetType()}.");
        }
    }
}
