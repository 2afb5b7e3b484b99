using System.Buffers.Text;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Changes;

namespace TimeMachine.Grains.Activities;

/// <summary>Encodes a reader's position in each vnode for clients.</summary>
/// <remarks>Format: docs/formats/event-cursor.md.</remarks>
internal static class EventCursor
{
    private const byte Version = 1;

    public static string Encode(long[] positions)
    {
        var (writer, previous) = (new ByteWriter(), 0L);
        writer.U8(Version);
        foreach (var value in positions)
        {
            var position = new ChangePosition(value);
            writer.VarI64((2 * (position.Index.Value - previous)) + Math.Sign(position.Ordinal));
            if (position.Ordinal > 0)
            {
                writer.VarInt(position.Ordinal);
            }

            previous = position.Index.Value;
        }

        return Base64Url.EncodeToString(writer.Written);
    }

    /// <summary>Decodes a client's cursor; null if it is invalid.</summary>
    public static long[]? Decode(string cursor, int vnodeCount)
    {
        var reader = new ByteReader(Base64Url.IsValid(cursor) ? Base64Url.DecodeFromChars(cursor) : []);
        if (reader.U8() != Version)
        {
            return null;
        }

        var (positions, index) = (new long[vnodeCount], 0L);
        for (var vnode = 0; vnode < vnodeCount; vnode++)
        {
            var step = reader.VarI64();
            var ordinal = (step & 1) == 0 ? 0 : reader.VarInt(ChangePosition.OrdinalsMax - 1);
            index += step >> 1;
            if (index is < 0 or > CommandNumber.IndexMax)
            {
                return null;
            }

            positions[vnode] = ChangePosition.At(new LogIndex(index), ordinal).Value;
        }

        return reader.AtEnd ? positions : null;
    }
}
