using System.Runtime.InteropServices;

namespace TimeMachine.Storage;

/// <summary>Lets one thread sleep until a timeout or until another thread sets the signal. It never spins.</summary>
/// <remarks>.NET's waits count whole milliseconds, which would make each job half a millisecond late on average. On
/// Linux, this class uses futex(2) instead. It needs no disposal, so it may be set at any time.</remarks>
/// <param name="mayUseFutex">False to use .NET's wait on Linux too.</param>
public sealed class WakeSignal(bool mayUseFutex = true)
{
    private const int Clear = 0;
    private const int Sleeping = 1;
    private const int Signaled = 2;
    private const int WaitPrivate = 128;
    private const int WakePrivate = 129;
    private readonly object _gate = new();

    /// <summary>The number of the system call; 0 if it is not used.</summary>
    private readonly long _futex = RuntimeInformation.ProcessArchitecture switch
    {
        _ when !mayUseFutex || !OperatingSystem.IsLinux() => 0,
        Architecture.X64 => 202,
        Architecture.Arm64 => 98,
        _ => 0,
    };

    // The kernel identifies a futex by its address, so the array is pinned.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);

    /// <summary>Clears the signal. The waiting thread calls it before it looks for work.</summary>
    public void Reset() => Interlocked.Exchange(ref _state[0], Clear);

    /// <summary>Ends the current wait, and all later ones until <see cref="Reset"/>. Thread-safe.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state[0], Signaled) != Sleeping)
        {
            return;
        }

        if (_futex != 0)
        {
            _ = SystemCall(_futex, ref _state[0], WakePrivate, 1, default);
            return;
        }

        lock (_gate)
        {
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Sleeps unless the signal is set. May return early, for example on a POSIX signal.</summary>
    public void Wait(TimeSpan timeMax)
    {
        if (timeMax <= TimeSpan.Zero || Interlocked.CompareExchange(ref _state[0], Sleeping, Clear) != Clear)
        {
            return;
        }

        if (_futex != 0)
        {
            var (seconds, ticks) = Math.DivRem(timeMax.Ticks, TimeSpan.TicksPerSecond);
            var limit = new Timespec(seconds, ticks * TimeSpan.NanosecondsPerTick);
            _ = SystemCall(_futex, ref _state[0], WaitPrivate, Sleeping, limit);
        }
        else
        {
            WaitOnMonitor(timeMax);
        }

        Interlocked.CompareExchange(ref _state[0], Clear, Sleeping);
    }

    private void WaitOnMonitor(TimeSpan timeMax)
    {
        lock (_gate)
        {
            if (Volatile.Read(ref _state[0]) == Sleeping)
            {
                Monitor.Wait(_gate, (int)Math.Ceiling(timeMax.TotalMilliseconds));
            }
        }
    }

    [DllImport("libc", EntryPoint = "syscall")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern long SystemCall(long number, ref int word, long operation, long value, in Timespec limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Timespec(long Seconds, long Nanoseconds);
}
