using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <content>Reads the meta row of a store whose other rows may be lost.</content>
public sealed partial class JobStateMachine
{
    /// <summary>Returns the state in the meta row. Unlike <see cref="Load"/>, it reads no job, so the open claims are
    /// returned beside it. Without that row, it returns the initial state.</summary>
    internal static (ApplyContext State, List<OpenClaim> Claims) ReadMetaAlone(IRowStore store, JobOptions options)
    {
        var machine = new JobStateMachine(store, options);
        var claims = new List<OpenClaim>();
        if (!store.TryGet(RowKeys.Meta, out var meta))
        {
            return (machine._vnode, claims);
        }

        var reader = new ByteReader(meta.Span);
        machine.ReadMetaBeforeClaims(ref reader);
        for (var count = reader.VarInt(); count > 0 && !reader.Failed; count--)
        {
            claims.Add(OpenClaim.Read(ref reader));
        }

        machine.Jobs.Databases.Read(ref reader);
        machine._vnode.LastRestart = RestartMark.Read(ref reader);
        Invariant.Require(reader.AtEnd);
        machine.Jobs.Finished.Load();
        return (machine._vnode, claims);
    }
}
