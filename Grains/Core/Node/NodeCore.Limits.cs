using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Reserves room in a database for clients' commands, and holds those that must wait for a verdict. A full
/// database refuses a command only when it is applied, because it may be a repeat, or may not grow anything.</content>
public sealed partial class NodeCore
{
    /// <summary>A call that has waited this long is refused as overloaded, in ms. Its router then repeats it.</summary>
    private const int RoomWaitMs = 500;

    /// <summary>How often waiting calls and open rounds are checked without an event, in ms.</summary>
    private const int RoomPollMs = 5;

    /// <summary>A backfill's command ends with the job at which it has written this much.</summary>
    private const int BackfillBytesMax = 512 * 1024;

    private readonly Dictionary<DatabaseRoom, Queue<RoomWait>> _roomWaits = [];
    private bool _hasRoomNews;
    private bool _isResuming;

    private bool HasRoomWork => _usageRounds.HasRequests || (_hasRoomNews && _roomWaits.Count > 0);

    private MonoMs NextRoomPoll(MonoMs now) =>
        _roomWaits.Count == 0 && _usageRounds.IsIdle ? MonoMs.Never : now + RoomPollMs;

    /// <summary>Proposes the command of a client's request, or holds the request.</summary>
    private void AddLimited(
        (ulong Token, GroupId Group, JobRequest Request) call, KeyedCommand command, MonoMs now, NodeOutput output)
    {
        var (token, group, request) = call;
        var (replica, reserved) = (_replicas[group], default(Reservation));
        var isExempt = command is RestoreJobs or RestoreSchedule && !request.ChecksLimits;
        try
        {
            if (!isExempt && !TryAdmit((JobStateMachine)replica.Machine, ref command, now, out reserved))
            {
                Hold(new RoomWait(token, group, request, reserved.Use, now + RoomWaitMs), reserved.Room!);
                return;
            }
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(replica, now, output);
            output.Answers.Add(new CallAnswer(token, DamagedAnswer(group), default));
            return;
        }

        _callCount++;
        AddCommand(replica, command, new Waiter(WaiterKind.Client, token) { Reserved = reserved }, now, output);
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

        var room = _usage.RoomOf(command.Key.Database, now);
        var isQueued = !_isResuming && _roomWaits.ContainsKey(room);
        var verdict = isQueued ? DatabaseUsage.MustWait : _usage.Reserve(room, growth, now, ref reserved);
        if (verdict != ErrorCode.None && jobs.GrowthOf(command) is var exact && exact != growth)
        {
            // A replacement needs less room. But its job may finish first, so the command keeps a refusal.
            var ofNewJob = _usage.Check(room, new DatabaseUse(1, 1), now);
            growth = exact;
            verdict = isQueued && exact != default ? verdict : _usage.Reserve(room, exact, now, ref reserved);
            verdict = verdict == ErrorCode.None && ofNewJob != DatabaseUsage.MustWait ? ofNewJob : verdict;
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
            && _usage.Reserve(reserved.Room!, each, now, ref reserved) == ErrorCode.None)
        {
            count++;
        }

        return run with { Later = run.Later[..count] };
    }

    private void Hold(in RoomWait call, DatabaseRoom room)
    {
        if (!_roomWaits.TryGetValue(room, out var queue))
        {
            _roomWaits[room] = queue = new Queue<RoomWait>();
        }

        _callCount++;
        queue.Enqueue(call);
    }

    /// <summary>Serves the waiting calls of each database in their order.</summary>
    private void AdvanceRoomWaits(MonoMs now, NodeOutput output)
    {
        if (_roomWaits.Count == 0)
        {
            return;
        }

        (_hasRoomNews, _isResuming) = (false, true);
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

    private bool TryResume(DatabaseRoom room, Queue<RoomWait> queue, MonoMs now, NodeOutput output)
    {
        var mustWait = _usage.Check(room, queue.Peek().Growth, now) == DatabaseUsage.MustWait;
        if (mustWait && now < queue.Peek().Deadline)
        {
            return false;
        }

        var call = queue.Dequeue();
        _callCount--;
        if (mustWait)
        {
            output.Answers.Add(new CallAnswer(call.Token, new JobAnswer(ErrorCode.Overloaded), default));
        }
        else
        {
            Call(call.Token, call.Group, call.Request, now, output);
        }

        return true;
    }

    private void Release(Reservation reserved)
    {
        DatabaseUsage.Release(reserved);
        _hasRoomNews |= reserved.Room is not null;
    }

    /// <summary>A deposed leader may not learn the fate of its proposals for a long time. The next leader counts them.
    /// </summary>
    private void ReleaseDeposed(NodeOutput output)
    {
        foreach (var change in output.Engine.RoleChanges)
        {
            _usage.OnApplied();
            if (change.Role != RaftRole.Leader)
            {
                Find(change.Group)?.Proposed.TakeReservations(Release);
            }
        }
    }

    private readonly record struct RoomWait(
        ulong Token, GroupId Group, JobRequest Request, DatabaseUse Growth, MonoMs Deadline);
}
