using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Loop;

/// <summary>Passes committed claims to the sender, which connects first and then asks whether it may write.</summary>
internal sealed class AttemptStarts(NodeCore core, INodeClock clock, ILoopOutlets outlets)
{
    private readonly PriorityQueue<IWriteRequest, long> _waitingToWrite = new();

    public MonoMs NextDeadline => _waitingToWrite.TryPeek(out _, out var at) ? new MonoMs(at) : MonoMs.Never;

    public bool IsWriteDue => _waitingToWrite.TryPeek(out _, out var at) && at <= clock.Now.Value;

    /// <summary>Decides whether a connected attempt may write. The answer may come in a later turn.</summary>
    public void AskToWrite(IWriteRequest request)
    {
        var answer = core.BeginSend(request.Group, request.Claim, clock.Now);
        if (answer.Decision == SendDecision.Wait)
        {
            _waitingToWrite.Enqueue(request, answer.AskAgainAt.Value);
            return;
        }

        request.Answer(answer.Decision == SendDecision.Write);
    }

    public void Send(NodeOutput output)
    {
        foreach (var ready in output.Sends)
        {
            if (core.Trigger.TryPrepareSend(ready.Group, ready.Claim, out var attempt))
            {
                outlets.BeginAttempt(attempt);
            }
        }

        outlets.Record(output.WorkerAttempts);
        outlets.RecordExpiries(output.Expiries);
        while (IsWriteDue)
        {
            AskToWrite(_waitingToWrite.Dequeue());
        }
    }
}
