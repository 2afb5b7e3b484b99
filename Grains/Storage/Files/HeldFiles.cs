namespace TimeMachine.Storage.Files;

/// <summary>Repeats a file operation while another program holds the file.</summary>
/// <remarks>Virus scanners, indexers and backup programs open new files for a moment. On Windows, such a file cannot
/// be renamed, deleted or opened for writing. The supervisor of the local node compiles this file too.</remarks>
internal static class HeldFiles
{
    /// <summary>The most time that one operation pauses. After that, the caller gets the error.</summary>
    public const int WaitMsMax = 5_000;

    private const int PauseMsMax = 100;
    private const int WouldBlockOnLinux = 11;
    private const int WouldBlockOnMac = 35;

    /// <summary>Access denied, sharing violation, lock violation, directory not empty, delete pending, and mapped
    /// file. Windows reports the first one for a held target of a rename, and for a held file in a directory.</summary>
    private static readonly int[] WindowsErrors = [5, 32, 33, 145, 303, 1224];

    /// <summary>Runs an operation that can be repeated after it has failed.</summary>
    public static void Retry(Action operation) =>
        Retry(() =>
        {
            operation();
            return true;
        });

    /// <inheritdoc cref="Retry(Action)"/>
    public static T Retry<T>(Func<T> operation) => Retry(operation, OperatingSystem.IsWindows(), Thread.Sleep);

    public static T Retry<T>(Func<T> operation, bool isWindows, Action<int> sleepMs)
    {
        var waitedMs = 0;
        while (true)
        {
            try
            {
                return operation();
            }
            catch (Exception error) when (waitedMs < WaitMsMax && IsHeld(error, isWindows))
            {
                var pauseMs = Math.Min(Math.Clamp(waitedMs, 1, PauseMsMax), WaitMsMax - waitedMs);
                sleepMs(pauseMs);
                waitedMs += pauseMs;
            }
        }
    }

    /// <summary>Elsewhere, only an exclusive lock of the file gets in the way, because .NET takes a shared one.
    /// </summary>
    private static bool IsHeld(Exception error, bool isWindows) => isWindows
        ? error is IOException or UnauthorizedAccessException && WindowsErrors.Contains(error.HResult & 0xFFFF)
        : error is IOException && error.HResult == (OperatingSystem.IsMacOS() ? WouldBlockOnMac : WouldBlockOnLinux);
}
