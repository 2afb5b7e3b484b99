using System.Diagnostics;

namespace TimeMachine.Local;

/// <summary>Gives this process a local node's directory while no node runs on it. A running application stops its node,
/// and starts it again when the reservation is disposed or this process ends.</summary>
/// <remarks>The request is a locked file, so it reaches other containers, and cannot outlive its process.</remarks>
internal sealed class DirectoryReservation : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);
    private readonly LocalDirectory _directory;
    private readonly DirectoryOwner? _owner;
    private IDisposable? _request;
    private IDisposable? _lock;

    private DirectoryReservation(LocalDirectory directory)
    {
        _directory = directory;
        _owner = DirectoryOwner.FindIfOther(directory);
    }

    public string DataDirectory => NodeFolder.SettingsOf(_directory.FullPath)["Node:DataDirectory"];

    public string LogDirectory => NodeFolder.SettingsOf(_directory.FullPath)["Node:LogDirectory"];

    /// <summary>Waits for up to a minute until the node has stopped.</summary>
    /// <exception cref="IOException">The directory has no node, or another process holds its lock.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not use the directory.</exception>
    public static async Task<DirectoryReservation> TakeAsync(LocalDirectory directory, CancellationToken token)
    {
        directory.CheckUsed();
        var reservation = new DirectoryReservation(directory);
        try
        {
            await reservation.LockAsync(token).ConfigureAwait(false);
            return reservation;
        }
        catch
        {
            reservation.Dispose();
            throw;
        }
    }

    /// <summary>Returns the settings of the node's last start, such as <c>Node:Name</c>, without its ports and API key.
    /// </summary>
    /// <exception cref="IOException">The saved settings are damaged.</exception>
    public Dictionary<string, string> ReadSettings() =>
        LocalSettings.Combine(_directory, new SavedSettings(_directory).Read());

    /// <summary>Lets the application start its node. All files of the directory must be closed.</summary>
    /// <exception cref="IOException">A file of root could not be given to the application's user.</exception>
    public void Dispose()
    {
        using var request = _request;
        using var held = _lock;
        _request = null;
        _lock = null;
        if (held is not null)
        {
            _owner?.ReturnFiles();
        }
    }

    private static async Task<IDisposable> WaitAsync(
        Func<IDisposable?> tryLock, string refusal, CancellationToken token)
    {
        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < WaitMax)
        {
            if (tryLock() is { } held)
            {
                return held;
            }

            await Task.Delay(Pause, token).ConfigureAwait(false);
        }

        throw new IOException(refusal);
    }

    private async Task LockAsync(CancellationToken token)
    {
        const string Reserved = "Another tm has reserved the directory. Wait until it has ended.";
        const string Running = "The node has not stopped within a minute. Stop the application or the tm that runs it.";
        _request = await WaitAsync(_directory.TryReserve, Reserved, token).ConfigureAwait(false);
        _owner?.Return(_directory.ReservationFile);
        _lock = await WaitAsync(_directory.TryLockReserved, Running, token).ConfigureAwait(false);
        _owner?.ReturnFiles();
        _directory.Withdraw();
    }
}
