namespace TimeMachine.Storage.Files;

/// <summary>Starts threads that a running node can do without for a while.</summary>
/// <remarks>On Unix, .NET needs two file descriptors to start a thread. It reports their lack as a lack of memory,
/// which would end the node.</remarks>
public static class NewThreads
{
    /// <summary>Starts a thread.</summary>
    /// <inheritdoc cref="Start(Func{Thread})" path="/exception"/>
    public static void Start(Thread thread) => Start(() =>
    {
        thread.Start();
        return thread;
    });

    /// <summary>Calls a function that only creates and starts a thread, and returns its result.</summary>
    /// <exception cref="IOException">The system has refused the thread; the call can be repeated.</exception>
    public static Thread? Start(Func<Thread?> start)
    {
        ArgumentNullException.ThrowIfNull(start);
        try
        {
            return start();
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            throw new IOException("No thread can be started: too few file descriptors, threads or memory.", error);
        }
    }
}
