namespace TimeMachine.Cli.Files;

/// <summary>The limits of a file that is held in memory as a whole. They follow from the memory of the process.
/// </summary>
internal sealed class FileLimits(long memoryBytes)
{
    public const int Mebi = 1024 * 1024;
    private const int MebiCharsCeiling = 64;

    /// <summary>Each level of a document copies its text, and a list of digits has an object for every two characters.
    /// </summary>
    private const int BytesPerChar = 64;

    /// <summary>The longest document, in units of 2^20 characters.</summary>
    public int MebiCharsMax { get; } = (int)Math.Clamp(memoryBytes / BytesPerChar / Mebi, 1, MebiCharsCeiling);

    public string Advice => MebiCharsMax == MebiCharsCeiling
        ? "Split the file."
        : $"Split the file, or give tm more than its {memoryBytes / Mebi} MiB of memory.";
}
