using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Names the worker of an attempt, and describes its error. At least one text is set, and none is empty.
/// </summary>
/// <remarks>Format: docs/formats/pull.md. Longer texts are cut when they are encoded.</remarks>
public sealed record AttemptDetails
{
    /// <summary>The longest <see cref="Worker"/> and <see cref="ErrorType"/>, in UTF-8 bytes.</summary>
    public const int NameBytesMax = 128;

    /// <summary>The longest <see cref="ErrorStack"/>, in UTF-8 bytes.</summary>
    public const int StackBytesMax = 2_048;

    private AttemptDetails()
    {
    }

    public string? Worker { get; private init; }

    /// <summary>The error's class, in the worker's language.</summary>
    public string? ErrorType { get; private init; }

    /// <summary>The error's first frames. Only the newest attempt with a stack keeps it.</summary>
    public string? ErrorStack { get; private init; }

    internal int Bytes => BytesOf(Worker) + BytesOf(ErrorType) + BytesOf(ErrorStack);

    /// <returns>Null if all texts are null or empty.</returns>
    public static AttemptDetails? Of(string? worker, string? errorType = null, string? errorStack = null)
    {
        if (string.IsNullOrEmpty(worker) && string.IsNullOrEmpty(errorType) && string.IsNullOrEmpty(errorStack))
        {
            return null;
        }

        return new AttemptDetails
        {
            Worker = OrNull(worker),
            ErrorType = OrNull(errorType),
            ErrorStack = OrNull(errorStack),
        };
    }

    internal static AttemptDetails? Read(ref ByteReader reader) =>
        Of(reader.Text(NameBytesMax), reader.Text(NameBytesMax), reader.Text(StackBytesMax));

    internal static void Write(ByteWriter writer, AttemptDetails? details)
    {
        writer.Text(details?.Worker, NameBytesMax);
        writer.Text(details?.ErrorType, NameBytesMax);
        writer.Text(details?.ErrorStack, StackBytesMax);
    }

    private static string? OrNull(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private static int BytesOf(string? text) => System.Text.Encoding.UTF8.GetByteCount(text ?? "");
}
