using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

/// <summary>Estimates the memory that applying a file takes, and refuses the file before that runs out. A definition is
/// held as the file has it, as the cluster has it, and as a change.</summary>
internal sealed class DefinitionBudget(long memoryBytes)
{
    private const int DefinitionBytes = 6 * 1024;
    private const int FieldBytes = 256;
    private const int CharBytes = 12;

    private long _bytes;

    /// <exception cref="InvalidDataException">The memory does not suffice.</exception>
    public void Add(Definition definition) => Take(DefinitionBytes + BytesOf(definition.Id)
        + definition.Fields.Sum(static field => BytesOf(field.Value) + ((long)CharBytes * field.Key.Length)));

    /// <summary>Counts another text that is kept.</summary>
    /// <exception cref="InvalidDataException">The memory does not suffice.</exception>
    public void Add(string text) => Take(BytesOf(text));

    private static long BytesOf(string text) => FieldBytes + ((long)CharBytes * text.Length);

    private void Take(long bytes)
    {
        _bytes += bytes;
        if (_bytes > memoryBytes)
        {
            throw new InvalidDataException($"The file defines too much for {memoryBytes / FileLimits.Mebi} MiB of "
                + "memory. Split the file, or give tm more memory.");
        }
    }
}
