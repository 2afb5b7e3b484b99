using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>A vnode's answer to a <see cref="VNodeQuery"/>. Each kind of query fills some of its fields.</summary>
/// <remarks>Format: docs/formats/calls.md.</remarks>
public sealed record QueryResult : IAnswerBody
{
    private const int ItemsMax = 4_096;

    /// <summary>Matching jobs, in the order of their positions.</summary>
    public IReadOnlyList<JobView> Jobs { get; init; } = [];

    /// <summary>The position up to which jobs were found or counted.</summary>
    public JobPosition Reached { get; init; } = JobPosition.End;

    /// <summary>The number of jobs in each state, in the order of <see cref="JobState"/>, or in each step of a
    /// histogram.</summary>
    public IReadOnlyList<long> Counts { get; init; } = [];

    /// <summary>Collections, routes or databases in the order of their names in UTF-8, or reasons with the most jobs
    /// first.</summary>
    public IReadOnlyList<CountedGroup> Groups { get; init; } = [];

    /// <summary>The name up to which <see cref="Groups"/> is complete; empty if there are no further ones.</summary>
    public string GroupsReached { get; init; } = "";

    public IReadOnlyList<OperationRow> Operations { get; init; } = [];

    internal static QueryResult Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader)
    {
        var (jobs, groups, operations) = (new List<JobView>(), new List<CountedGroup>(), new List<OperationRow>());
        var result = new QueryResult
        {
            Reached = JobPosition.Read(ref reader),
            Counts = reader.Counts(ItemsMax),
            GroupsReached = reader.Name(mayBeEmpty: true),
        };
        for (var count = reader.VarInt(ItemsMax); count > 0 && !reader.Failed; count--)
        {
            jobs.Add(JobView.Read(bytes, ref reader));
        }

        for (var count = reader.VarInt(ItemsMax); count > 0 && !reader.Failed; count--)
        {
            groups.Add(new CountedGroup(reader.Name(), reader.Counts(StateSet.StateCount)));
        }

        for (var count = reader.VarInt(ItemsMax); count > 0 && !reader.Failed; count--)
        {
            operations.Add(OperationRow.Read(ref reader));
        }

        return result with { Jobs = jobs, Groups = groups, Operations = operations };
    }

    public void Write(ByteWriter writer)
    {
        Reached.Write(writer);
        writer.Counts(Counts);
        writer.Name(GroupsReached);
        writer.VarInt(Jobs.Count);
        foreach (var job in Jobs)
        {
            job.Write(writer);
        }

        writer.VarInt(Groups.Count);
        foreach (var group in Groups)
        {
            writer.Name(group.Name);
            writer.Counts(group.Counts);
        }

        writer.VarInt(Operations.Count);
        foreach (var operation in Operations)
        {
            operation.Write(writer);
        }
    }
}
