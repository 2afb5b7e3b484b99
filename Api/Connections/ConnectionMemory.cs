namespace TimeMachine.Api.Connections;

/// <summary>The memory of REST connections, which they take from the budget for bodies.</summary>
internal static class ConnectionMemory
{
    /// <summary>The server stops reading at this many bytes that it has not looked at. A head may be longer.</summary>
    public const int ReadBytesMax = 8 * 1024;

    /// <summary>A flush waits while this many bytes are unsent.</summary>
    public const int WriteBytesMax = 4 * 1024;

    /// <summary>A longer response counts in the budget for responses.</summary>
    public const int SmallResponseBytesMax = 8 * 1024;

    /// <summary>The unread bytes, a small response, and about 13 KiB for the objects of a waiting request.</summary>
    public const int EachBytes = 32 * 1024;

    /// <summary>Returns the connections that fit into three quarters of a budget.</summary>
    public static int CountMax(long budgetBytes) => (int)(budgetBytes / 4 * 3 / EachBytes);

    /// <summary>Returns the part of a budget that connections take. A setting may allow more than fit.</summary>
    public static long BytesOf(int count, long budgetBytes) => (long)Math.Min(count, CountMax(budgetBytes)) * EachBytes;
}
