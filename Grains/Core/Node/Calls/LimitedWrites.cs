using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Reserves room in a database for clients' commands, and defers those that must wait for a verdict. A full
/// database refuses a command only when it is applied, because it may be a repeat, or may not grow anything.</summary>
internal sealed class LimitedWrites(NodeContext node) : IWaiterOwner
{
    /// <summary>A call that has waited this long is refused as overloaded, in ms. Its router then repeats it.</summary>
    private const int RoomWaitMs = 500;

    /// <summary>A backfill's command ends with the job at which it has written this much.</summary>
    private const int BackfillBytesMax = 512 * 1024;

    private readonly Dictionary<DatabaseRoom, Queue<RoomWait>> _roomWaits = [];
    private bool _isResuming;

    /// <summary>Whether any call waits for room.</summary>
    public bool HasDeferred => _roomWaits.Count > 0;

    /// <summary>Proposes the command of a client's request, or defers the request.</summary>
    public void Add(in WriteCall call, KeyedCommand command, MonoMs now, NodeOutput output) =>
        TryAdd(call, command, new Waiter(this, call.Token), now, output);

    /// <summary>Like <see cref="Add"/>, but the waiter gets the command's result, and must answer the call.</summary>
    /// <returns>False if the request was deferred or refused. The waiter is not called then.</returns>
    public bool TryAdd(in WriteCall call, KeyedCommand command, Waiter waiter, MonoMs now, NodeOutput output)
    {
        var (replica, reserved) = (node.Replicas[call.Group], default(Reservation));
        var isExempt = call.Request is RestoreJobBlock { ChecksLimits: false } or ChangeLane { IsRestore: true }
            or ChangeSchedule { Command: RestoreSchedule, ChecksLimits: false };
        try
        {
            if (!isExempt && !TryAdmit((JobStateMachine)replica.Machine, ref command, now, out reserved))
            {
                Defer(new RoomWait(call, reserved.Use, now + RoomWaitMs), reserved.Room!);
                return false;
            }
        }
        catch (RowsDamagedException)
        {
            node.Replicas.MarkDamaged(replica, now, output);
            OpenCalls.Refuse(call.Token, node.Replicas.DamagedAnswer(call.Group), output);
            return false;
        }

        node.Calls.Open();
        node.Proposer.Add(replica, command, waiter with { Reserved = reserved }, now, output);
        return true;
    }

    /// <summary>Adds a create to the entry of the previous command, if that entry and the database have room.</summary>
    public bool TryJoin(GroupId group, KeyedCommand create, Waiter waiter, MonoMs now)
    {
        var (replica, reserved) = (node.Replicas[group], default(Reservation));
        var growth = ((JobStateMachine)replica.Machine).GrowthMaxOf(create);
        var room = node.Usage.RoomOf(create.Key.Database, now);
        if (node.Usage.Reserve(room, growth, now, ref reserved) == ErrorCode.None
            && node.Proposer.TryJoin(replica, create, waiter with { Reserved = reserved }))
        {
            return true;
        }

        node.Usage.Release(reserved);
        return false;
    }

    /// <summary>A route fence proves only that this node's route table was old: the route may exist again. So the
    /// router repeats the call.</summary>
    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var isFenced = answer.Code == ErrorCode.RouteDeleted;
        node.Calls.Answer(token, isFenced ? new JobAnswer(ErrorCode.ProposalLost) : answer, output);
    }

    /// <summary>Serves the waiting calls of each database in their order.</summary>
    public void ResumeDeferred(MonoMs now, NodeOutput output)
    {
        if (_roomWaits.Count == 0)
        {
            return;
        }

        node.Usage.HasNews = false;
        _isResuming = true;
        foreach (var room in new List<DatabaseRoom>(_roomWaits.Keys))
        {
            // A resumed call may need more room than before, and return to the queue.
            var queue = _roomWaits[room];
            var left = queue.Count;
            while (left > 0 && TryResume(room, queue, now, output))
            {
                left--;
            }

            if (queue.Count == 0)
            {
                _roomWaits.Remove(room);
            }
        }

        _isResuming = false;
    }

    /// <summary>Reserves room for a command, or puts the database's refusal into it.</summary>
    /// <returns>False if it must wait. Nothing is reserved then, and <paramref name="reserved"/> is what it needs.
    /// </returns>
    private bool TryAdmit(JobStateMachine jobs, ref KeyedCommand command, MonoMs now, out Reservation reserved)
    {
        reserved = default;
        var growth = jobs.GrowthMaxOf(command);
        if (growth == default)
        {
            return true;
        }

        var room = node.Usage.RoomOf(command.Key.Database, now);
        var isQueued = !_isResuming && _roomWaits.ContainsKey(room);
        var verdict = isQueued ? DatabaseUsage.MustWait : node.Usage.Reserve(room, growth, now, ref reserved);
        if (verdict != ErrorCode.None && jobs.GrowthOf(command) is var exact && exact != growth)
        {
            // A replacement needs less room. But its job may finish first, so the command keeps a refusal.
            var ofNewJob = node.Usage.Check(room, new DatabaseUse(1, 1), now);
            growth = exact;
            if (!isQueued || exact == default)
            {
                verdict = node.Usage.Reserve(room, exact, now, ref reserved);
            }

            if (verdict == ErrorCode.None && ofNewJob != DatabaseUsage.MustWait)
            {
                verdict = ofNewJob;
            }
        }

        if (verdict == DatabaseUsage.MustWait)
        {
            reserved = new Reservation(room, growth);
            return false;
        }

        if (verdict != ErrorCode.None)
        {
            command = command with { Terms = new DatabaseTerms(0, 0, verdict) };
        }
        else if (command is BackfillSchedule backfill)
        {
            command = AdmitLater(backfill, growth, now, ref reserved);
        }

        return true;
    }

    /// <summary>Cuts a backfill to the times that have room at once. The front sends the others again.</summary>
    private BackfillSchedule AdmitLater(BackfillSchedule run, DatabaseUse each, MonoMs now, ref Reservation reserved)
    {
        var count = 0;
        while (count < run.Later.Length && reserved.Use.Bytes < BackfillBytesMax
            && node.Usage.Reserve(reserved.Room!, each, now, ref reserved) == ErrorCode.None)
        {
            count++;
        }

        return run with { Later = run.Later[..count] };
    }

    private void Defer(in RoomWait wait, DatabaseRoom room)
    {
        if (!_roomWaits.TryGetValue(room, out var queue))
        {
            _roomWaits[room] = queue = new Queue<RoomWait>();
        }

        node.Calls.Open();
        queue.Enqueue(wait);
    }

    private bool TryResume(DatabaseRoom room, Queue<RoomWait> queue, MonoMs now, NodeOutput output)
    {
        var mustWait = node.Usage.Check(room, queue.Peek().Growth, now) == DatabaseUsage.MustWait;
        if (mustWait && now < queue.Peek().Deadline)
        {
            return false;
        }

        var call = queue.Dequeue().Call;
        if (mustWait)
        {
            node.Calls.Answer(call.Token, new JobAnswer(ErrorCode.Overloaded), output);
        }
        else
        {
            node.Calls.Resume(call, now, output);
        }

        return true;
    }

    private readonly record struct RoomWait(WriteCall Call, DatabaseUse Growth, MonoMs Deadline);
}
