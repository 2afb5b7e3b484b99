namespace TimeMachine.Api;

/// <summary>Limits that a host derives from its memory, and registers as a singleton. They are not settings.</summary>
public sealed record ApiMemoryOptions
{
    /// <summary>The memory for large responses, in bytes; at least 24 MiB. At the limit, a read waits briefly or is
    /// refused with <see cref="ErrorCodes.Overloaded"/>.</summary>
    public long ResponseBytesMax { get; init; } = 256L * 1024 * 1024;
}
