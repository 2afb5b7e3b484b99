using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Triggering;

/// <summary>The claims whose attempts are still open on a node that led their group in an earlier term.</summary>
public readonly record struct OpenAttempts(GroupId Group, CommandNumber[] Claims)
{
    private const int ClaimsMax = 65_536;

    /// <summary>Encodes the claim numbers, without the group.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter();
        writer.VarInt(Claims.Length);
        foreach (var claim in Claims)
        {
            writer.VarI64(claim.Value);
        }

        return writer.Written.ToArray();
    }

    /// <summary>Decodes the output of <see cref="Encode"/>; at most 65,536 claims.</summary>
    /// <returns><see cref="ErrorCode.None"/> or <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryDecode(GroupId group, ReadOnlySpan<byte> bytes, out OpenAttempts open)
    {
        var reader = new ByteReader(bytes);
        var claims = new List<CommandNumber>();
        for (var left = reader.VarInt(ClaimsMax); left > 0 && !reader.Failed; left--)
        {
            claims.Add(new CommandNumber(reader.VarI64()));
        }

        open = new OpenAttempts(group, [.. claims]);
        return reader.AtEnd ? ErrorCode.None : ErrorCode.MalformedFormat;
    }
}
