using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The number, the bytes and the hashes of some finished jobs. A negative sum stands for removed jobs.
/// </summary>
internal readonly record struct FinishedSum(long Count, long Bytes, UInt128 Hash)
{
    public static FinishedSum operator +(FinishedSum left, FinishedSum right) =>
        new(left.Count + right.Count, left.Bytes + right.Bytes, left.Hash + right.Hash);

    public static FinishedSum operator -(FinishedSum left, FinishedSum right) =>
        new(left.Count - right.Count, left.Bytes - right.Bytes, left.Hash - right.Hash);

    public static FinishedSum Read(ref ByteReader reader) => new(reader.VarI64(), reader.VarI64(), reader.U128());

    public void Write(ByteWriter writer)
    {
        writer.VarI64(Count);
        writer.VarI64(Bytes);
        writer.U128(Hash);
    }
}
