using System.Runtime.InteropServices;

namespace TimeMachine.Cli.Work;

/// <summary>The signals of Linux and macOS, which have the same numbers on both.</summary>
internal static class Signals
{
    public const int Hangup = 1;
    public const int Interrupt = 2;
    public const int Quit = 3;
    public const int Kill = 9;
    public const int Pipe = 13;
    public const int Terminate = 15;

    /// <summary>A process that a signal has ended has this exit status, plus the signal's number.</summary>
    public const int StatusBase = 128;

    private const string CaughtLabel = "SigCgt:";
    private const nint Ignored = 1;

    /// <summary>More than <c>struct sigaction</c> has on any system. Its first field is the handler.</summary>
    private const int ActionWordsMax = 64;

    /// <summary>Sends a signal. A process that has ended, or belongs to another user, does not get it.</summary>
    public static void Send(int process, int signal) => _ = KillProcess(process, signal);

    /// <summary>Whether a process has a handler for a signal. It is true if the system does not show that.</summary>
    public static bool MayCatch(int process, int signal)
    {
        try
        {
            var lines = OperatingSystem.IsLinux() ? File.ReadAllLines($"/proc/{process}/status") : [];
            var mask = Array.Find(lines, static line => line.StartsWith(CaughtLabel, StringComparison.Ordinal));
            return !ulong.TryParse(mask?[CaughtLabel.Length..], NumberStyles.HexNumber, null, out var caught)
                || (caught & (1UL << (signal - 1))) != 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has just ended, or belongs to another user.
            return true;
        }
    }

    /// <summary>Makes new programs start with default signals. They would inherit ignored ones, such as the SIGPIPE of
    /// .NET. A handler is not inherited, so each ignored signal gets a handler that has no effect.</summary>
    public static void StopPassingOnIgnored()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // Managed code must not run in a signal handler, but getpid may.
        var noEffect = NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid");
        var action = new nint[ActionWordsMax];
        foreach (var signal in (int[])[Hangup, Interrupt, Quit, Pipe, Terminate])
        {
            if (ReadAction(signal, replacement: 0, action) == 0 && action[0] == Ignored)
            {
                SetHandler(signal, noEffect);
            }
        }
    }

    /// <summary>Returns the session of a process; -1 if it has ended.</summary>
    [DllImport("libc", EntryPoint = "getsid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int SessionOf(int process);

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int KillProcess(int process, int signal);

    [DllImport("libc", EntryPoint = "sigaction")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ReadAction(int signal, nint replacement, [Out] nint[] action);

    [DllImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint SetHandler(int signal, nint handler);
}
