using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>Three engines with idle groups, all of which node 1 leads.</summary>
internal sealed class QuietCluster
{
    public const int GroupCount = 10;

    private static readonly Configuration Voters =
        new(Enumerable.Range(1, 3).Select(node => new Member(new((ulong)node), new(node), MemberKind.Voter)));

    private readonly EngineNode[] _nodes = new EngineNode[3];

    public QuietCluster()
    {
        Array.ForEach([1, 2, 3], StartEmpty);
        foreach (var core in this[1].Groups)
        {
            this[1].Campaign(core.Group, Now);
        }

        Run(1_010);
        Sent.Clear();
    }

    public MonoMs Now { get; private set; }

    /// <summary>Decides, from the sender and the receiver, whether a batch is lost.</summary>
    public Func<int, int, bool> IsCut { get; set; } = static (_, _) => false;

    /// <summary>All batches since the groups became idle, including the lost ones.</summary>
    public List<(int From, int To, byte[] Bytes)> Sent { get; } = [];

    public List<GroupRead> Reads { get; } = [];

    public MultiRaft this[int node] => _nodes[node - 1].Engine;

    /// <summary>Starts a new process with empty logs.</summary>
    public void StartEmpty(int node)
    {
        _nodes[node - 1] = new EngineNode(node, new EngineOptions(), seed: (ulong)(Now.Value + node));
        for (var group = 1; group <= GroupCount; group++)
        {
            Assert.True(this[node].Create(new GroupId(group), new ReplicaId((ulong)node), Voters, Now));
        }
    }

    public void Run(int ms)
    {
        for (var end = Now + ms; Now < end; Now += 1)
        {
            Array.ForEach([1, 2, 3], Turn);
        }
    }

    /// <summary>Lets time pass in which no process runs.</summary>
    public void Pause(int ms) => Now += ms;

    public void HoldSyncs(int node) => _nodes[node - 1].IsSyncHeld = true;

    public void Deliver(int to, byte[] bytes) => Assert.Equal(ErrorCode.None, this[to].Receive(bytes, Now));

    /// <summary>Returns the Raft messages in <see cref="Sent"/>.</summary>
    public IEnumerable<RaftMessage> ListMessages()
    {
        foreach (var (_, _, bytes) in Sent)
        {
            var body = bytes.AsMemory(PeerBatchHeader.Bytes..^PeerBatchHeader.TrailerBytes);
            for (var position = 0; position < body.Length;)
            {
                if (!Pulse.TryRead(body, ref position, out _))
                {
                    Assert.True(RaftMessageCodec.TryRead(body, ref position, out var message));
                    yield return message;
                }
            }
        }
    }

    /// <summary>Like a host, this runs a turn only when the engine asks for one.</summary>
    private void Turn(int node)
    {
        if (!this[node].HasWork && Now < this[node].NextDeadline)
        {
            return;
        }

        foreach (var (to, bytes) in _nodes[node - 1].Turn(Now))
        {
            Sent.Add((node, to.Value, bytes));
            if (!IsCut(node, to.Value))
            {
                Deliver(to.Value, bytes);
            }
        }

        Reads.AddRange(_nodes[node - 1].Reads);
    }
}
