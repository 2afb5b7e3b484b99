using System.Collections.Immutable;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>The results of the first jobs of a <see cref="CreateJobBlock"/>: at least one. This try has not proposed
/// the other jobs.</summary>
public sealed record BlockAnswers(ImmutableArray<JobAnswer> Answers) : IAnswerBody
{
    public void Write(ByteWriter writer)
    {
        writer.VarInt(Answers.Length);
        foreach (var answer in Answers)
        {
            answer.WriteFields(writer);
        }
    }

    internal static BlockAnswers? Read(ref ByteReader reader)
    {
        var answers = new List<JobAnswer>();
        for (var count = reader.VarInt(CreateJobBlock.JobsMax); count > 0 && !reader.Failed; count--)
        {
            answers.Add(JobAnswer.ReadFields(ref reader));
        }

        return answers.Count > 0 ? new BlockAnswers([.. answers]) : null;
    }
}
