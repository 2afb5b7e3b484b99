using System.Collections.Concurrent;
using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;
using TimeMachine.Grains.Vnodes;

namespace TimeMachine.Grains.Routing;

/// <content>Sends the router's tries, and passes their answers back to it.</content>
internal sealed partial class JobRouter : IThreadPoolWorkItem
{
    private readonly ConcurrentQueue<(ulong TryId, CallReply Answer)> _answers = new();
    private readonly Action<ulong, CallReply> _onAnswer;
    private int _isScheduled;

    /// <summary>The core's router passes on only the code of a defect, so its exception waits here.</summary>
    private volatile Exception? _lastDefect;

    /// <summary>Queues the answer to a try. Never blocks: a pool thread handles all queued answers together.</summary>
    public void OnAnswer(ulong tryId, in CallReply answer)
    {
        _answers.Enqueue((tryId, answer));
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        List<RouterSend>? sends;
        lock (_gate)
        {
            Interlocked.Exchange(ref _isScheduled, 0);
            var now = Now;
            while (_answers.TryDequeue(out var next))
            {
                _router.OnAnswer(next.TryId, next.Answer, now);
            }

            sends = Advance();
        }

        SendAll(sends);
    }

    /// <summary>Passes the sends to the node's thread in one step, so that they share messages and log entries.
    /// </summary>
    private void SendAll(List<RouterSend>? sends)
    {
        if (sends is null)
        {
            return;
        }

        var host = _local.Host;
        var direct = new List<RouterSend>(sends.Count);
        foreach (var send in sends)
        {
            if (host is not null && (send.Node == _self || _peers.MayForward(send)))
            {
                direct.Add(send);
            }
            else
            {
                SendByGrainAsync(send).EndProcessOnFailure();
            }
        }

        if (direct.Count > 0)
        {
            host!.TakeTries(direct, _onAnswer);
        }
    }

    private async Task SendByGrainAsync(RouterSend send) =>
        OnAnswer(send.TryId, await TryAsync(send).ConfigureAwait(false));

    private async Task<CallReply> TryAsync(RouterSend send)
    {
        try
        {
            return _local.NameOfActive(send.Node) is { } node
                ? await SendFarAsync(node, send).ConfigureAwait(false)
                : CallReply.Of(ErrorCode.NotLeader);
        }
        catch (NodeDownException)
        {
            return CallReply.Of(ErrorCode.NotLeader);
        }
        catch (Exception error) when (Outages.IsOutage(error))
        {
            // The request may have arrived before the connection broke, the time limit passed or the node ended.
            return CallReply.Of(ErrorCode.OutcomeUnknown);
        }
        catch (Exception defect) when (defect is not OutOfMemoryException)
        {
            _lastDefect = defect;
            return CallReply.Of(ErrorCode.InternalError);
        }
    }

    /// <summary>Completes a call. If a defect has ended one of its requests, the call throws.</summary>
    private void Complete<T>(TaskCompletionSource<T> call, T result, bool hasDefect)
    {
        if (hasDefect)
        {
            call.SetException(new InvalidOperationException("A call to a leader has failed.", _lastDefect));
        }
        else
        {
            call.SetResult(result);
        }
    }

    private async Task<CallReply> SendFarAsync(string node, RouterSend send)
    {
        var writer = new ByteWriter(128 + ((send.Call as KeyedCall)?.PayloadBytes ?? 0));
        CallCodec.Write(writer, send.Call);
        var bytes = new Immutable<byte[]>(writer.Written.ToArray());
        var reply = await _grains.Vnode(send.Group, node).CallAsync(bytes).ConfigureAwait(false);
        return CallCodec.ReadReply(reply.Value)
            ?? throw new InvalidDataException("Another node sent a response that this version cannot read.");
    }
}
