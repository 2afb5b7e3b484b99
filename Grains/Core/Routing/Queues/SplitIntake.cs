using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>One <see cref="Intake"/> for new work, and one for cancels, moves, reads and reports. New work waits while
/// a leader's memory is short, and the others must not queue behind it. Not thread-safe.</summary>
public sealed class SplitIntake(IntakeOptions options, LeaderCache leaders)
{
    private readonly Intake _others = new(options with { WaitingBytesMax = options.WaitingBytesMax / 2 }, leaders);
    private readonly HashSet<ulong> _othersSent = [];

    /// <summary>The intake that batches use.</summary>
    public Intake NewWork { get; } = new(options, leaders);

    /// <inheritdoc cref="Intake.Bytes"/>
    public long Bytes => NewWork.Bytes + _others.Bytes;

    /// <inheritdoc cref="Intake.NextDeadline"/>
    public MonoMs NextDeadline => MonoMs.Min(NewWork.NextDeadline, _others.NextDeadline);

    /// <inheritdoc cref="Intake.TryAdd"/>
    public bool TryAdd(ulong token, KeyedCall request, ulong batch, MonoMs now) =>
        Of(request).TryAdd(token, request, batch, now);

    /// <inheritdoc cref="Intake.TryTake"/>
    public bool TryTake(out NodeId node, out QueuedRequest request) =>
        _others.TryTake(out node, out request) || NewWork.TryTake(out node, out request);

    /// <inheritdoc cref="Intake.OnSent"/>
    public void OnSent(NodeId node, in QueuedRequest request, MonoMs now)
    {
        Of(request.Request).OnSent(node, request, now);
        if (!request.Request.IsNewWork)
        {
            _othersSent.Add(request.Token);
        }
    }

    /// <inheritdoc cref="Intake.OnEnded"/>
    public void OnEnded(ulong token, in JobAnswer answer, MonoMs now)
    {
        (_othersSent.Remove(token) ? _others : NewWork).OnEnded(token, now);
        if (answer.Body is IListItem item)
        {
            _others.ReadBytes += (item.PayloadBytes - _others.ReadBytes) / 8;
        }
    }

    /// <inheritdoc cref="Intake.Expire"/>
    public void Expire(MonoMs now, List<QueuedRequest> expired)
    {
        NewWork.Expire(now, expired);
        _others.Expire(now, expired);
    }

    private Intake Of(KeyedCall request) => request.IsNewWork ? NewWork : _others;
}
