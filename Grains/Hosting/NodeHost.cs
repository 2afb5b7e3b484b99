using System.Collections.Concurrent;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Links;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Hosting;

/// <summary>Owns the node's thread and queues the calls of other threads for it. All other code uses the node through
/// this class. Tasks are canceled if the node closes before it answers.</summary>
public sealed partial class NodeHost : ILoopOutlets, IDisposable
{
    private readonly IPeerLinks _peers;
    private readonly IAttemptSender _sender;
    private readonly TimeProvider _time;
    private readonly Action<Exception> _fail;
    private readonly NodeMachine _machine;
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<CallAnswer>> _calls = new();
    private readonly ConcurrentDictionary<ulong, Action> _questions = new();
    private readonly Dictionary<ulong, Action<CallAnswer>> _callbacks = [];
    private readonly List<Func<bool>> _waits = [];
    private readonly Thread _thread;
    private ulong _nextToken;
    private long _turnCount;
    private volatile bool _isEnding;
    private volatile bool _isClosed;

    /// <summary>Recovers the node from its disk and starts its thread. A fatal error is passed to
    /// <paramref name="fail"/>, on any thread; it must end the process. <paramref name="createSender"/> receives the
    /// databases' rules for addresses, which the node keeps up to date.</summary>
    public NodeHost(
        NodeMachineOptions options,
        IFileSystem files,
        IPeerLinks peers,
        Func<DatabaseTable, IAttemptSender> createSender,
        TimeProvider time,
        Action<Exception> fail)
    {
        ArgumentNullException.ThrowIfNull(createSender);
        _peers = peers;
        _time = time;
        _fail = fail;
        _machine = new NodeMachine(options, files, this, fail, time);
        Polls = new HostPolls(_machine, time, BeginCall);
        Replicas = new ReplicaHandles(this);
        Replicas.Follow(_machine.Loop.Core.Replicas);
        _sender = createSender(Routes.Databases);

        // If the thread hangs, it must not keep the process of a stopped node alive.
        _thread = new Thread(Run) { Name = $"node {options.Self}", IsBackground = true };
        _thread.Start();
    }

    public NodeIdentity Identity => _machine.Loop.Identity;

    /// <summary>The node's copy of the routes, databases and keys. Any thread may read it. It may be out of date: see
    /// <see cref="ConfirmRoutesAsync"/>.</summary>
    internal RouteTable Routes => _machine.Loop.Core.Routes;

    /// <summary>The cluster's feature level as known here. It only rises, and any thread may read it.</summary>
    internal FeatureLevel Level => _machine.Loop.Core.Engine.Level;

    /// <summary>Whether the cluster is in its first start. Any thread may read this.</summary>
    internal bool IsFirstStart => _machine.Loop.Core.IsFirstStart;

    /// <summary>The handles of the open replicas.</summary>
    internal ReplicaHandles Replicas { get; }

    internal DiskPasses Passes => _machine.Loop.Passes;

    /// <inheritdoc cref="NodeMachine.SyncCount"/>
    public long SyncCount => _machine.SyncCount;

    internal HostPolls Polls { get; }

    internal StoreResources Stores => _machine.Stores;

    internal SlowTurns SlowTurns => _machine.SlowTurns;

    internal SlowSyncs SlowSyncs => _machine.SlowSyncs;

    /// <inheritdoc cref="NodeMachine.Watch"/>
    internal SocketWatch Watch => _machine.Watch;

    /// <summary>Passes a call to this node's replica of a group.</summary>
    /// <returns>The answer, once the call is served or refused.</returns>
    public Task<CallAnswer> CallAsync(GroupId group, GroupCall call)
    {
        var (token, answer) = BeginCall();
        _machine.Post(loop => loop.Call(token, group, call));
        return answer;
    }

    /// <summary>Runs a function on the node's thread. Only this folder, tests and benchmarks may call it.</summary>
    /// <param name="question">The function. If it throws, the task fails and the node continues.</param>
    /// <param name="until">If given, the function runs again after each turn until its result meets this condition.
    /// In an idle node, it runs at least every <see cref="NodeLoop.SleepMsMax"/> ms.</param>
    internal Task<T> AskLoopAsync<T>(Func<NodeLoop, T> question, Func<T, bool>? until = null)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var number = Interlocked.Increment(ref _nextToken);
        _questions[number] = () => answer.TrySetCanceled();
        _machine.Post(() =>
        {
            if (!TryAnswer())
            {
                _waits.Add(TryAnswer);
            }
        });
        CancelIfClosed();
        return answer.Task;

        bool TryAnswer()
        {
            try
            {
                var result = question(_machine.Loop);
                if (until is not null && !until(result))
                {
                    return false;
                }

                answer.TrySetResult(result);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                answer.TrySetException(error);
            }

            _questions.TryRemove(number, out _);
            return true;
        }
    }

    /// <summary>Queues a peer's batch. The caller must not use the bytes again.</summary>
    public void TakeBatch(ReadOnlyMemory<byte> bytes) => _machine.Post(loop => loop.TakeBatch(bytes));

    /// <summary>Queues another node's message. The caller must not use the bytes again.</summary>
    public void TakeMessage(ReadOnlyMemory<byte> bytes) => _machine.Post(loop => loop.TakeMessage(bytes));

    void ILoopOutlets.SendBatch(in PeerBatch batch) => _peers.SendBatch(batch.Peer, batch.Channel, batch.Bytes.Span);

    void ILoopOutlets.SendMessage(in NodeEnvelope message) => _peers.SendMessage(message.To, message.Bytes);

    void ILoopOutlets.BeginAttempt(in SendRequest attempt) => _sender.Send(attempt, _machine.LinkOf(attempt));

    void ILoopOutlets.Record(List<WorkerAttempt> attempts)
    {
        foreach (var attempt in attempts)
        {
            _sender.Record(attempt);
        }
    }

    void ILoopOutlets.RecordExpiries(List<JobKey> jobs)
    {
        foreach (var job in jobs)
        {
            _sender.RecordExpiry(job);
        }
    }

    void ILoopOutlets.Answer(in CallAnswer answer)
    {
        if (_callbacks.Remove(answer.Token, out var onAnswer))
        {
            onAnswer(answer);
        }
        else if (_calls.TryRemove(answer.Token, out var call))
        {
            Polls.OnAnswer(answer.Token);
            call.TrySetResult(answer);
        }
    }

    /// <summary>Ends the thread and closes the files. Cancels open calls, and all later ones.</summary>
    public void Dispose()
    {
        if (_isClosed)
        {
            return;
        }

        _isEnding = true;
        _machine.Post(static () => { });
        _thread.Join();
        Replicas.Follow([]);
        _machine.Dispose();
        _isClosed = true;
        CancelIfClosed();
    }

    private (ulong Token, Task<CallAnswer> Answer) BeginCall()
    {
        var token = Interlocked.Increment(ref _nextToken);
        var answer = new TaskCompletionSource<CallAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls[token] = answer;
        CancelIfClosed();
        return (token, answer.Task);
    }

    /// <summary>Cancels all open calls if the node is closed. It runs after each call is registered, so that a call
    /// that races with <see cref="Dispose"/> is always canceled by one of the two.</summary>
    private void CancelIfClosed()
    {
        if (!_isClosed)
        {
            return;
        }

        foreach (var call in _calls.Values)
        {
            call.TrySetCanceled();
        }

        foreach (var cancel in _questions.Values)
        {
            cancel();
        }
    }

    private void Turn()
    {
        _turnCount++;
        Polls.OnTurn();
        _machine.Turn();
        _peers.Flush();
        Replicas.Follow(_machine.Loop.Core.Replicas);
    }

    private void Run()
    {
        try
        {
            while (!_isEnding)
            {
                if (_machine.IsTurnDue)
                {
                    Turn();
                }

                _waits.RemoveAll(static tryAnswer => tryAnswer());
                _machine.Wait(NodeLoop.SleepMsMax);
            }

            foreach (var (token, onAnswer) in _callbacks)
            {
                onAnswer(new CallAnswer(token, new JobAnswer(ErrorCode.OutcomeUnknown), default));
            }

            _peers.Flush();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            _fail(error);
        }
    }
}
