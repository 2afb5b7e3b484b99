using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Loop;

/// <content>Passes committed claims to the sender, which connects first and then asks whether it may write.</content>
public sealed partial class NodeLoop
{
    private readonly PriorityQueue<IWriteRequest, long> _waitingToWrite = new();

    private bool IsWriteDue => _waitingToWrite.TryPeek(out _, out var at) && at <= Now.Value;

    /// <summary>Decides whether a connected attempt may write. The answer may come in a later turn.</summary>
    public void AskToWrite(IWriteRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var answer = Core.BeginSend(request.Group, request.Claim, Now);
        if (answer.Decision == SendDecision.Wait)
        {
            _waitingToWrite.Enqueue(request, answer.AskAgainAt.Value);
            return;
        }

        request.Answer(answer.Decision == SendDecision.Write);
    }

    private void Send()
    {
        foreach (var ready in _output.Sends)
        {
            if (Core.Trigger.TryPrepareSend(ready.Group, ready.Claim, out var attempt))
            {
                _outlets.BeginAttempt(attempt);
            }
        }

        _outlets.Record(_output.WorkerAttempts);
        while (IsWriteDue)
        {
            AskToWrite(_waitingToWrite.Dequeue());
        }
    }
}
