using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A follower lacks the row of each job. It has just had a round of fetches, and holds the next fetch.
/// </summary>
public sealed class FollowerFetchTests
{
    private const int VNode = 2;
    private static readonly GroupId Group = NodeWorld.VNode(VNode);
    private readonly NodeWorld _world = new(segmentBytes: 1 << 20);
    private readonly TestNode _leader;
    private readonly TestNode _follower;
    private readonly MonoMs _nextRound;
    private int _jobCount;

    public FollowerFetchTests()
    {
        _leader = _world.AddReplicated(VNode);
        _follower = _world.Nodes.First(node => node != _leader);
        _world.Run(1_000);
        _follower.Rows[Group].Cache = new ColdJobs();
        Cancel(count: 8);
        _nextRound = _world.Now + FollowerFetches.RoundMs;
        while (_follower.Fetches.Count > 0)
        {
            _follower.Fetches.SelectMany(static fetch => fetch.Loads).ToList().ForEach(static load => load());
            EndFetch();
        }

        Assert.True(Replica.ApplyRows.IsWaiting);
    }

    private GroupReplica Replica => _follower.Core.Find(Group)!;

    [Fact]
    public void One_fetch_in_the_next_round_serves_several_entries()
    {
        _world.Run(FollowerFetches.RoundMs / 2);
        Assert.Empty(_follower.Fetches);

        _world.RunUntil(() => _world.Now == _nextRound);

        var fetch = Assert.Single(_follower.Fetches);
        Assert.Equal(FetchPriority.Call, fetch.Priority);
        Assert.InRange(fetch.Loads.Count, 2, 7);
    }

    [Fact]
    public void An_entry_that_needs_another_fetch_does_not_wait_again()
    {
        _world.RunUntil(() => _follower.Fetches.Count > 0);

        EndFetch();

        ShouldHaveUrgentFetch();
    }

    [Fact]
    public void A_follower_that_falls_behind_fetches_at_once()
    {
        Cancel(FollowerFetches.EntriesMax);

        ShouldHaveUrgentFetch();
    }

    [Fact]
    public void A_follower_that_is_elected_fetches_at_once()
    {
        _leader.Core.Engine.TransferLeadership(Group, Replica.Id, _world.Now);
        _world.RunUntil(() => _follower.Leads(Group));

        ShouldHaveUrgentFetch();
    }

    [Fact]
    public void Many_waiting_entries_of_all_vnodes_begin_a_round_early()
    {
        var vnodes = Enumerable.Range(VNode + 1, FollowerFetches.RoundEntriesMax / 4).ToList();
        var voters = _follower.Core.Engine.Find(Group)!.Configuration;
        foreach (var node in _world.Nodes)
        {
            vnodes.ForEach(vnode => node.Create(NodeWorld.VNode(vnode), node.Id.Value, voters));
        }

        _world.Run(1_000);
        var leaders = vnodes.ToDictionary(
            static vnode => vnode, vnode => _world.Nodes.Single(node => node.Leads(NodeWorld.VNode(vnode))));
        vnodes.RemoveAll(vnode => leaders[vnode] == _follower);
        vnodes.ForEach(vnode => _follower.Rows[NodeWorld.VNode(vnode)].Cache = new ColdJobs());
        _follower.Fetches.Clear();
        _world.Cancel(leaders[vnodes[0]], vnodes[0], "first");
        _world.RunUntil(() => _follower.Fetches.Count > 0);

        for (var entry = 0; entry < FollowerFetches.EntriesMax; entry++)
        {
            vnodes.ForEach(vnode => _world.Cancel(leaders[vnode], vnode, $"{entry}"));
            _world.Run(1);
        }

        Assert.Equal(vnodes.Count, _follower.Fetches.Count(static fetch => fetch.Priority == FetchPriority.Call));
    }

    private void ShouldHaveUrgentFetch() => Assert.Equal(FetchPriority.Due, Assert.Single(_follower.Fetches).Priority);

    /// <summary>Makes one entry in each millisecond.</summary>
    private void Cancel(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _world.Cancel(_leader, VNode, $"{_jobCount++}");
            _world.Run(1);
        }
    }

    private void EndFetch()
    {
        Assert.Single(_follower.Fetches).End(hasFailed: false, _world.Now, _follower.Output);
        _follower.Fetches.Clear();
        var committed = _follower.Core.Engine.Find(Group)!.CommitIndex;
        var range = new ApplyRange(Group, Replica.Id, Replica.Point.Index + 1, committed);
        _follower.Core.Apply(range, _world.Now, _follower.Output);
        _world.Run(1);
    }

    private sealed class ColdJobs : IRowCache
    {
        private readonly HashSet<string> _loaded = [];

        public bool Has(ReadOnlySpan<byte> key, out bool exists)
        {
            exists = false;
            return TryPeek(key, out _);
        }

        public bool TryPeek(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
        {
            value = default;
            return key[0] != RowSpace.Jobs || _loaded.Contains(Convert.ToHexString(key));
        }

        public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax) => true;

        public ReadOnlyMemory<byte> Load(byte[] key)
        {
            _loaded.Add(Convert.ToHexString(key));
            return default;
        }

        public void LoadPage(byte[] from, byte[] toExclusive, int rowsMax) => throw new NotSupportedException();
    }
}
