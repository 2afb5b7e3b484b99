using System.Collections.Concurrent;
using System.Diagnostics;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;
using TimeMachine.Storage.Files;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.StorageFaults;

/// <summary>Starts three nodes under load again and again, and lets the same file operation fail on all of them. No
/// node may give up a replica, and in the end each must have all acknowledged jobs.</summary>
/// <param name="options">How often, and where.</param>
/// <param name="print">Takes the report's lines; the last is the summary.</param>
public sealed class PassingErrorLoop(FaultLoopOptions options, Action<string> print) : INodeObserver
{
    private const int NodeCount = 3;

    /// <summary>A start takes about a third of these operations; the rest is for checkpoints and the log.</summary>
    private const int OperationsMax = 2_400;

    private const int TurnsAfterError = 50;
    private const int OpenRequestsMax = 8;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>A lack of memory ends the whole process, and so would end this program.</summary>
    private static readonly Func<Exception>[] Errors =
        [.. FailingFileSystem.Errors.Where(static error => error() is not OutOfMemoryException)];

    private readonly Dictionary<int, (DiskNode Node, JobClient Client, FailingFileSystem Files)> _running = [];
    private readonly ConcurrentQueue<(int Number, Exception Error)> _fatal = [];
    private readonly WrittenJobs _jobs = new();
    private SplitMix64 _draws = new(options.Seed);
    private int _life;
    private long _lifeBegunAt = Stopwatch.GetTimestamp();
    private int _endCount;
    private int _wrongCount;

    /// <summary>Runs all rounds.</summary>
    /// <returns>Whether nothing was lost.</returns>
    public bool Run()
    {
        Empty();
        var watch = Stopwatch.StartNew();
        Form();
        var round = 0;
        while (round < options.Rounds && _wrongCount == 0 && !(watch.Elapsed.TotalMinutes >= options.Minutes))
        {
            round++;
            RunRound();
        }

        if (_wrongCount == 0)
        {
            CheckJobs();
        }

        print($"{(_wrongCount == 0 ? "OK" : "FAILED")}: {round} rounds of errors on {NodeCount} nodes, {_endCount} "
            + $"ended a node, {_jobs.Count} jobs, {_wrongCount} lost");
        if (_wrongCount == 0)
        {
            Empty();
        }

        return _wrongCount == 0;
    }

    /// <inheritdoc/>
    public void OnLost(ReplicaLoss loss) => Complain($"an intact replica is given up: {loss}");

    private void Form()
    {
        Start(number: 1, static _ => { });
        var (first, client, _) = _running[1];
        first.RunUntil(first.IsReady);
        client.Begin();
        var serial = 1_000u;
        for (var number = 2; number <= NodeCount; number++)
        {
            Start(number, static _ => { });
            foreach (var group in first.Core.Replicas.Select(static replica => replica.Group).ToList())
            {
                var replica = _running[number].Node.Identity.Replica(++serial);
                RunUntil(() => TryMakeVoter(group, replica, new NodeId(number)), isLoaded: false);
            }
        }

        StopAll();
    }

    private bool TryMakeVoter(GroupId group, ReplicaId replica, NodeId node)
    {
        var engine = _running.Values.Select(static running => running.Node.Core.Engine)
            .FirstOrDefault(engine => engine.Find(group) is { Role: RaftRole.Leader });
        if (engine?.Find(group) is not { } raft || raft.ConfigurationIndex > raft.CommitIndex)
        {
            return false;
        }

        var isMember = raft.Configuration.TryGet(replica, out var member);
        if (isMember && member.Kind == MemberKind.Voter)
        {
            return true;
        }

        // A replica with an empty log does not vote. If it were promoted, its leader's next stall would be final.
        if (isMember && !(raft.TryGetProgress(replica, out var match, out _) && match >= raft.ConfigurationIndex))
        {
            return false;
        }

        var kind = isMember ? ConfigurationChangeKind.Promote : ConfigurationChangeKind.AddLearner;
        engine.ProposeConfiguration(group, new ConfigurationChange(kind, replica, node), out _);
        return false;
    }

    private void RunRound()
    {
        var nth = _draws.Between(1, OperationsMax);
        var count = _draws.Chance(1, 2) ? 1 : int.MaxValue;
        var error = Errors[(int)_draws.Below(Errors.Length)];
        StartAll(files => files.Fail(nth, count, error));

        // A node without a majority has nothing to write, and may never reach the operation.
        RunUntil(
            () => _running.Count < 2 || _running.Values.All(static running => running.Files.FailureCount > 0),
            isLoaded: true);
        var turns = 0;
        RunUntil(() => ++turns > TurnsAfterError, isLoaded: true);
        StopAll();
    }

    private void CheckJobs()
    {
        StartAll(static _ => { });
        var nodes = _running.Values.Select(static running => running.Node).ToList();
        RunUntil(
            () => _wrongCount > 0 || nodes[0].Core.Replicas.All(replica => HasCaughtUp(nodes, replica.Group)),
            isLoaded: false);
        foreach (var node in _wrongCount == 0 ? nodes : [])
        {
            for (var at = 0; at < _jobs.Count; at++)
            {
                Complain(_jobs.Look(node, _jobs[at]));
            }

            Complain(WrittenJobs.LookAtHashes(node));
        }

        StopAll();
    }

    private static bool HasCaughtUp(List<DiskNode> nodes, GroupId group)
    {
        var replicas = nodes.ConvertAll(node => node.Core.Engine.Find(group));
        return replicas.Find(static raft => raft is { Role: RaftRole.Leader, HasCommittedInTerm: true }) is { } leader
            && replicas.TrueForAll(raft => raft?.AppliedIndex == leader.Log.LastIndex);
    }

    private void StartAll(Action<FailingFileSystem> arm)
    {
        _life++;
        _lifeBegunAt = Stopwatch.GetTimestamp();
        for (var number = 1; number <= NodeCount; number++)
        {
            Start(number, arm);
        }
    }

    private void Start(int number, Action<FailingFileSystem> arm) => Guard(number, () =>
    {
        var files = new FailingFileSystem(RealFileSystem.EndingTheProcess());
        arm(files);
        var node = new DiskNode(Path.Combine(options.Directory, $"node{number}"), _life, files, new DiskNodeOptions
        {
            Number = number,
            LifeBegunAt = _lifeBegunAt,
            FindPeer = peer => _running.GetValueOrDefault(peer.Value).Node,
            Fail = error => _fatal.Enqueue((number, error)),
            Observer = this,
        });
        var client = new JobClient(node, (_life * NodeCount) + number, acknowledged => _jobs.Take(acknowledged));
        client.Resume();
        _running[number] = (node, client, files);
    });

    private void RunUntil(Func<bool> isOver, bool isLoaded)
    {
        var watch = Stopwatch.StartNew();
        while (!isOver())
        {
            foreach (var (number, (node, client, _)) in _running.ToList())
            {
                Guard(number, () =>
                {
                    if (isLoaded && client.OpenCount < OpenRequestsMax)
                    {
                        client.Ask();
                    }

                    node.Turn(waitMsMax: 1);
                });
            }

            EndFailed();
            if (watch.Elapsed > Patience)
            {
                var states = _running.Values.Select(static running => Describe(running.Node));
                throw new TimeoutException($"The nodes make no progress in life {_life}.\n{string.Join('\n', states)}");
            }
        }
    }

    private static string Describe(DiskNode node)
    {
        var groups = node.Core.Engine.Groups.Select(static raft =>
            $"{raft.Role} in term {raft.Term}, commit {raft.CommitIndex} of {raft.Log.LastIndex}");
        return $"Node {node.Core.Self}: {string.Join("; ", groups)}";
    }

    private void Guard(int number, Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (IsInjected(error))
        {
            _endCount++;
            Stop(number);
        }
    }

    private void EndFailed()
    {
        while (_fatal.TryDequeue(out var fatal))
        {
            Complain(IsInjected(fatal.Error) ? null : $"node {fatal.Number} ends for another reason: {fatal.Error}");
            _endCount++;
            Stop(fatal.Number);
        }
    }

    private static bool IsInjected(Exception error) =>
        Array.Exists(Errors, injected => injected().Message == error.Message);

    private void StopAll()
    {
        _running.Keys.ToList().ForEach(Stop);
        EndFailed();
    }

    private void Stop(int number)
    {
        if (_running.Remove(number, out var running))
        {
            running.Files.Heal();
            running.Node.Dispose();
        }
    }

    private void Empty()
    {
        if (Directory.Exists(options.Directory))
        {
            Directory.Delete(options.Directory, recursive: true);
        }
    }

    private void Complain(string? text)
    {
        if (text is not null)
        {
            _wrongCount++;
            print($"LOST in life {_life}: {text}");
        }
    }
}
