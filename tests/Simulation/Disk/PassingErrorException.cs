namespace TimeMachine.Simulation.Disk;

/// <summary>A file operation fails although all stored bytes are intact.</summary>
#pragma warning disable CA1032 // Only the simulated disk throws it.
internal sealed class PassingErrorException(DiskUses use) : IOException($"Too many open files ({use})")
{
    /// <summary>Returns whether an exception is such an error, or wraps one.</summary>
    public static bool Caused(Exception? error) =>
        error is not null && (error is PassingErrorException || Caused(error.InnerException));
}
#pragma warning restore CA1032
