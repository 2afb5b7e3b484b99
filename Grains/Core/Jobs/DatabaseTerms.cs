using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The settings of a job's database. They are part of the command, so that all replicas use the
/// same.</summary>
/// <param name="FinishedExtraMs">The retention of delivered, cancelled and expired jobs minus the usual one.</param>
/// <param name="DeadExtraMs">The retention of dead and unknown jobs minus the lag of their floor.</param>
/// <param name="Refusal">The limit that the database has reached, or none. The limit for bytes comes first.</param>
public readonly record struct DatabaseTerms(long FinishedExtraMs, long DeadExtraMs, ErrorCode Refusal = ErrorCode.None)
{
    /// <summary>The <see cref="JobRow.FinishedAt"/> of dead and unknown jobs without a retention. No floor reaches it.
    /// It is the same for all of them, so that they share one row of each count.</summary>
    internal static readonly UnixMs Endless = new(JobRow.TimeMsMax / 2);

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(FinishedExtraMs);
        writer.VarI64(DeadExtraMs);
        writer.U16((ushort)Refusal);
    }

    internal static DatabaseTerms Read(ref ByteReader reader) =>
        new(reader.VarI64(), reader.VarI64(), (ErrorCode)reader.U16());
}
