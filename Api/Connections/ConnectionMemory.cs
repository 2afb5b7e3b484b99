namespace TimeMachine.Api.Connections;

/// <summary>The memory of REST connections and Orleans clients, which they take from the budget for bodies.</summary>
/// <remarks>The measured sizes are in docs/develop/resources.md.</remarks>
internal static class ConnectionMemory
{
    /// <summary>The server stops reading at this many bytes that it has not looked at. A head may be longer.</summary>
    public const int ReadBytesMax = 8 * 1024;

    /// <summary>A flush waits while this many bytes are unsent.</summary>
    public const int WriteBytesMax = 4 * 1024;

    /// <summary>A longer response counts in the budget for responses.</summary>
    public const int SmallResponseBytesMax = 8 * 1024;

    /// <summary>A longer request head counts in addition to its connection.</summary>
    public const int SmallHeadBytesMax = 2 * 1024;

    /// <summary>Room for three percent-encoded names of 256 code points, and a query.</summary>
    public const int RequestLineBytesMax = 32 * 1024;

    public const int HeaderBytesMax = 64 * 1024;

    /// <summary>The unread bytes, a small response, and about 16 KiB for a waiting request with a small head.</summary>
    public const int PlainBytes = 32 * 1024;

    /// <summary>The state of a TLS session, and its buffers for a record in each direction.</summary>
    private const int TlsBytes = 64 * 1024;

    /// <summary>A byte takes one in the buffer, and two in each of two strings: a request line is kept both raw and
    /// decoded, and a header beside that of the request before.</summary>
    private const int BytesPerHeadByte = 5;

    public static int EachBytes(bool usesTls) => PlainBytes + (usesTls ? TlsBytes : 0);

    /// <summary>Returns the memory that a head adds to its connection.</summary>
    public static int ExtraBytesOf(long headBytes) =>
        BytesPerHeadByte * (int)Math.Clamp(headBytes - SmallHeadBytesMax, 0, RequestLineBytesMax + HeaderBytesMax);

    /// <summary>Returns the part of a budget that the REST connections may take.</summary>
    public static long RestPartOf(long budgetBytes) => budgetBytes / 4 * 3;

    /// <summary>Returns the part of a budget that the connections of Orleans clients may take.</summary>
    public static long GatewayPartOf(long budgetBytes) => budgetBytes / 8;
}
