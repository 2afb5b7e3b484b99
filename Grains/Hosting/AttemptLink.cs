using TimeMachine.Core.Loop;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Hosting;

/// <summary>Forwards a sender's calls to the node's thread.</summary>
internal sealed class AttemptLink(NodeMachine machine, GroupId group, CommandNumber claim, int metaBytes)
    : IAttemptLink, IWriteRequest, IThreadPoolWorkItem
{
    private TaskCompletionSource<bool>? _answer;
    private bool _mayWrite;

    public GroupId Group => group;

    public CommandNumber Claim => claim;

    public Task<bool> MayWriteAsync()
    {
        var answer = new TaskCompletionSource<bool>();
        _answer = answer;
        machine.Post(loop => loop.AskToWrite(this));
        return answer.Task;
    }

    public Task<TimeSpan> ExtendTimeoutAsync()
    {
        var answer = new TaskCompletionSource<TimeSpan>(TaskCreationOptions.RunContinuationsAsynchronously);
        machine.Post(loop =>
            answer.SetResult(TimeSpan.FromMilliseconds(loop.Core.Trigger.ExtendTimeout(group, claim, loop.Now))));
        return answer.Task;
    }

    public void OnEnded(AttemptResult result) => machine.PostOutcome(
        loop => loop.Core.Trigger.OnAttemptEnded(group, claim, result, loop.Now), result.Verdict);

    public void OnClosed() => machine.Post(loop => loop.Core.Trigger.OnAttemptClosed(group, claim, loop.Now));

    /// <summary>Completes <see cref="MayWriteAsync"/>, on the node's thread or on a thread of the pool.</summary>
    public void Answer(bool mayWrite)
    {
        _mayWrite = mayWrite;
        if (mayWrite && machine.TryTakeInlineWrite(metaBytes))
        {
            Execute();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    public void Execute() => _answer!.SetResult(_mayWrite);
}
