using System.Runtime.ExceptionServices;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Decides what an exception of ZoneTree means. ZoneTree wraps some errors, and has no exception for damage.
/// </summary>
/// <remarks>Only this folder's own checks prove damage, and they throw <see cref="StoreDamagedException"/>. Any other
/// exception may hit all nodes at once: a lack of descriptors or memory, or a bug.</remarks>
internal static class TreeErrors
{
    /// <summary>Returns the error of the disk or of a check that ZoneTree has wrapped; otherwise the error itself.
    /// </summary>
    public static Exception CauseOf(Exception error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            if (cause is StoreDamagedException || (cause is IOException or UnauthorizedAccessException
                && !IsOfRuntime(error)))
            {
                return cause;
            }
        }

        return error;
    }

    /// <summary>Returns the exception to throw for <paramref name="error"/> if it proves damage, and throws its cause
    /// otherwise.</summary>
    public static StoreDamagedException RequireDamage(Exception error)
    {
        var cause = CauseOf(error);
        if (cause is not StoreDamagedException)
        {
            ExceptionDispatchInfo.Throw(cause);
        }

        return (StoreDamagedException)cause;
    }

    /// <summary>Returns whether the same process may succeed later.</summary>
    public static bool MayPass(Exception cause) =>
        cause is (IOException and not SyncFailedException) or UnauthorizedAccessException && !IsOfRuntime(cause);

    // .NET remembers that an assembly or a type failed to load, so only a new process can succeed.
    private static bool IsOfRuntime(Exception error) =>
        error is FileNotFoundException or FileLoadException or TypeInitializationException;
}
