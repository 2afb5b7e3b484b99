namespace TimeMachine.Storage.Files;

/// <summary>Starts threads, and reports a failure as an error after which the node can continue.</summary>
/// <remarks>On Unix, .NET needs two file descriptors to start a thread. Without them, it throws
/// <see cref="OutOfMemoryException"/>, which would end the node.</remarks>
public static class NewThreads
{
    /// <summary>Starts a thread.</summary>
    /// <inheritdoc cref="Start(Func{Thread})" path="/exception"/>
    public static void Start(Thread thread) => Start(() =>
    {
        thread.Start();
        return thread;
    });

    /// <summary>Calls a function that starts a thread and does nothing else, and returns that thread.</summary>
    /// <exception cref="IOException">The thread could not be started; the call can be repeated.</exception>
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
