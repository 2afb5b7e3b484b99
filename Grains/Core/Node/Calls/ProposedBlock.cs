using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Collects the results of the commands of a <see cref="CreateJobBlock"/>, and answers its call. The commands
/// share a log entry, so their results arrive together and in order.</summary>
internal sealed class ProposedBlock(OpenCalls calls) : IWaiterOwner
{
    private readonly List<JobAnswer> _answers = [];

    /// <summary>The number of commands in the entry.</summary>
    public int Count { get; set; } = 1;

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        _answers.Add(answer);
        if (_answers.Count == Count)
        {
            calls.Answer(token, AnswerOfCall(), output);
        }
    }

    private JobAnswer AnswerOfCall()
    {
        if (_answers[0].Code is ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.OutcomeUnknown)
        {
            return _answers[0];
        }

        // The router repeats a lost or fenced call. If any job succeeded, it must not assume that the call had no
        // effect.
        if (_answers.Exists(static one => one.Code is ErrorCode.ProposalLost or ErrorCode.RouteDeleted))
        {
            return new(_answers.Exists(static one => one.IsOk) ? ErrorCode.OutcomeUnknown : ErrorCode.ProposalLost);
        }

        return new JobAnswer(ErrorCode.None) { Body = new BlockAnswers([.. _answers]) };
    }
}
