using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Calls;

/// <summary>Runs a query in one vnode.</summary>
public sealed record SearchVNode(VNodeQuery Query) : LongRead, IReturns<QueryResult>
{
    /// <summary>Further searches of a database are refused, so that the open ones end in time.</summary>
    private const int OpenSearchesMax = 64;

    public override FeatureLevel LevelNeeded => Query.LevelNeeded;

    internal override string Owner => Query.Filter.Database;

    internal override int OpenReadsMax => Query.Kind == QueryKind.Operations ? int.MaxValue : OpenSearchesMax;

    public override IEnumerable<JobAnswer?> Read(JobStateMachine vnode)
    {
        if (!vnode.IsIndexed && Query.Kind != QueryKind.Operations)
        {
            yield return new JobAnswer(ErrorCode.IndexBuilding);
            yield break;
        }

        foreach (var result in vnode.Query(Query))
        {
            yield return result is null ? null : new JobAnswer(ErrorCode.None) { Body = result };
        }
    }

    internal override void WriteFields(ByteWriter writer) => Query.Write(writer);
}
