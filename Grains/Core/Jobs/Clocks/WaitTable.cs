using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>The index of jobs by <see cref="JobRow.ArmedAt"/>, and the steps of the vnode's clock. After a step back,
/// the retries that were computed from the wrong time are at the end of the index.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
internal sealed class WaitTable(IRowStore store)
{
    public static readonly byte[] StateKey = [RowSpace.Meta, (byte)'w'];
    private const byte FormatVersion = 1;

    public ClockSteps Clock { get; } = new();

    public static byte[] KeyOf(JobKey job, UnixMs armedAt) =>
        [RowSpace.Waits, .. RowKeys.Ordered(armedAt), .. job.Bytes];

    /// <summary>Notes a command's time. A command may have waited, so a fall does not start a rewind: the leader
    /// compares its clock. But the first command does, because a schedule may have been ahead before the upgrade.
    /// </summary>
    public void NoteTime(CommandNumber command, UnixMs time, bool hasSchedules)
    {
        if (Clock.IsWatching)
        {
            Clock.Raise(time);
        }
        else
        {
            Clock.Note(command, time, hasOldRows: hasSchedules);
        }
    }

    /// <summary>Moves a job's entry. A time of 0 means none.</summary>
    public void Move(JobKey job, UnixMs from, UnixMs to)
    {
        if (from != to && from != default)
        {
            store.Delete(KeyOf(job, from));
        }

        if (from != to && to != default)
        {
            store.Put(KeyOf(job, to), [FormatVersion]);
        }
    }

    /// <summary>Writes nothing while all entries had the rules before 0.4.0.</summary>
    public void WriteCheckpoint()
    {
        if (Clock.IsWatching)
        {
            var writer = new ByteWriter();
            writer.U8(FormatVersion);
            Clock.Write(writer);
            store.Put(StateKey, writer.Written);
        }
    }

    public void Load()
    {
        if (store.TryGet(StateKey, out var value))
        {
            var reader = new ByteReader(value.Span);
            Invariant.Require(reader.U8() == FormatVersion);
            Clock.Read(ref reader);
            Invariant.Require(reader.AtEnd);
        }
    }
}
