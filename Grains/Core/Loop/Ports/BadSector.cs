using System.IO;

namespace TimeMachine.Core.Loop;

/// <summary>Recognizes the error with which a device reports a sector that it cannot read.</summary>
public static class BadSector
{
    private const int UnixInputOutputError = 5;
    private const int WindowsCrcError = unchecked((int)0x80070017);

    /// <summary>Returns whether a read has failed in the device, and not for lack of a resource or a right.</summary>
    public static bool IsCauseOf(Exception error) =>
        error is IOException { HResult: UnixInputOutputError or WindowsCrcError };
}
