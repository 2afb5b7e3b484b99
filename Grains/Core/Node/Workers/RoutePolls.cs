using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>A poll that waits for jobs.</summary>
internal sealed record Poll(ulong Token, RoutePolls Route, int JobsMax, MonoMs Deadline);

/// <summary>A job that waits for a poll.</summary>
internal readonly record struct BufferedJob(PulledJob Job, MonoMs Until);

/// <summary>The polls of one route on this node, and the jobs that are announced or on their way to them.</summary>
/// <remarks>A job is claimed for the route and not for one poll, because a poll returns with its first job.</remarks>
internal sealed class RoutePolls(RouteKey key, PullMemory memory)
{
    private readonly List<(NodeId Node, Supply Supply, MonoMs Until)> _supplies = [];
    private readonly string _database = key.Database;

    /// <summary>The expected size of a job. Announcements have no sizes, so it follows the jobs that arrive.</summary>
    private long _jobBytes = ClaimMemory.SmallBytesMax;

    /// <summary>The bytes of the buffered jobs, and of those that the open grants are expected to bring.</summary>
    private long _bytes;

    public RouteKey Key => key;

    /// <summary>Whether the polls' workers send receipts. Their jobs must never reach a worker that sends none, so a
    /// route with both kinds of workers has two instances.</summary>
    public bool SendsReceipts { get; init; }

    /// <summary>The waiting polls, oldest first.</summary>
    public LinkedList<Poll> Polls { get; } = [];

    /// <summary>The tokens of the waiting watches that name the route.</summary>
    public SortedSet<ulong> Watches { get; } = [];

    public Queue<BufferedJob> Jobs { get; } = new();

    /// <summary>How many jobs the waiting polls would take.</summary>
    public int WantedCount { get; set; }

    /// <summary>How many more jobs the open grants may bring.</summary>
    public int GrantedCount { get; set; }

    /// <summary>Counts the slots of all grants so far, including the open ones.</summary>
    public long EverGrantedCount { get; set; }

    /// <summary>The route is watched until this time, so that a worker's next poll finds it announced.</summary>
    public MonoMs WatchedUntil { get; set; }

    /// <summary>When a job was last released because no poll came for it.</summary>
    public MonoMs? ReleasedAt { get; set; }

    /// <summary>Whether the route waits for its turn in <see cref="Node.Polls"/>.</summary>
    public bool HasNews { get; set; }

    /// <summary>Whether the route is listed among those that wait for memory.</summary>
    public bool WaitsForMemory { get; set; }

    /// <summary>How many more bytes the route's database may use for it.</summary>
    public long RoomBytes => memory.RoomOf(_database, isSmall: _jobBytes <= ClaimMemory.SmallBytesMax);

    /// <summary>Returns the bytes that a grant is expected to bring.</summary>
    public long BytesOf(int slotCount) => Math.Min(slotCount * _jobBytes, Grant.BytesMax);

    public void AddBytes(long change)
    {
        _bytes += change;
        memory.Add(_database, change);
    }

    public void Buffer(in BufferedJob buffered)
    {
        var bytes = buffered.Job.Bytes;
        Jobs.Enqueue(buffered);
        AddBytes(bytes);

        // The estimate rises at once, and falls gradually.
        _jobBytes = Math.Max(bytes, _jobBytes - (_jobBytes / 8));
    }

    public PulledJob TakeBuffered()
    {
        var job = Jobs.Dequeue().Job;
        AddBytes(-job.Bytes);
        return job;
    }

    /// <summary>Returns whether a poll should wait a moment for the jobs of other leaders. A worker that pulls only
    /// between its batches would otherwise always get those of the quickest leader, and the others would starve.
    /// </summary>
    public bool IsGathering(Poll poll, MonoMs now) =>
        now - ReleasedAt < PullTiming.GathersForMs && GrantedCount > 0 && Jobs.Count < poll.JobsMax
        && poll.Deadline - now > PullTiming.GatherMs
        && Jobs.Peek().Until - now > PullTiming.BufferMs - PullTiming.GatherMs;

    /// <summary>Returns how many jobs the oldest poll may take: its part of the jobs that are buffered or on their way,
    /// by its free slots. So a burst spreads over the idle workers.</summary>
    public int PartOf(Poll poll)
    {
        var count = Math.Min(Jobs.Count + GrantedCount, WantedCount);
        return (int)((((long)count * poll.JobsMax) + WantedCount - 1) / WantedCount);
    }

    /// <summary>Returns whether jobs are buffered or announced for which no poll waits.</summary>
    public bool HasSpareJobs(MonoMs now) =>
        (Jobs.Count > 0 && Polls.Count == 0) || _supplies.Exists(known => now < known.Until && known.Supply.Count > 0);

    public void OnSupply(NodeId node, Supply supply, MonoMs now)
    {
        _supplies.RemoveAll(known => known.Node == node);
        if (supply.Count > 0)
        {
            _supplies.Add((node, supply, now + PullTiming.WatchMs));
        }
    }

    /// <summary>Divides the free slots among the nodes that have jobs. The one with the oldest job comes first, so a
    /// single slot goes there. Each poll counts for the bytes of one full grant.</summary>
    public void Divide(MonoMs now, List<(NodeId Node, int SlotCount)> into)
    {
        var freeCount = Math.Min(WantedCount, PullTiming.RouteJobsMax) - GrantedCount - Jobs.Count;
        if (freeCount <= 0 || _supplies.Count == 0)
        {
            return;
        }

        _supplies.RemoveAll(known => known.Until <= now || known.Supply.Count == 0);
        _supplies.Sort(static (a, b) => (a.Supply.OldestDue.Value, a.Node.Value)
            .CompareTo((b.Supply.OldestDue.Value, b.Node.Value)));
        var announcedCount = 0L;
        _supplies.ForEach(known => announcedCount += known.Supply.Count);
        var roomBytes = Math.Min(RoomBytes, ((long)Polls.Count * Grant.BytesMax) - _bytes);
        for (var i = 0; i < _supplies.Count && freeCount > 0 && roomBytes > 0; i++)
        {
            var (node, supply, until) = _supplies[i];
            announcedCount -= supply.Count;

            // A node gets more than an even part if the others have too few jobs for theirs.
            var evenCount = (freeCount + _supplies.Count - i - 1) / (_supplies.Count - i);
            var count = (int)Math.Min(supply.Count, Math.Max(evenCount, freeCount - announcedCount));
            if (BytesOf(count) > roomBytes)
            {
                count = (int)((roomBytes + _jobBytes - 1) / _jobBytes);
            }

            roomBytes -= BytesOf(count);
            _supplies[i] = (node, supply with { Count = supply.Count - count }, until);
            freeCount -= count;
            into.Add((node, count));
        }
    }
}
