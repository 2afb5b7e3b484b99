using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Win32.SafeHandles;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>Real lock files, which the test holds in place of applications.</summary>
public sealed class WorkerProcessFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("time-machine-workers-").FullName;
    private readonly ManualTime _time = new();
    private readonly WorkerProcessFiles _files;

    public WorkerProcessFilesTests() => _files = new(_folder, _time, NullLogger.Instance);

    [Fact]
    public void Only_a_file_without_its_lock_proves_that_a_process_has_ended()
    {
        using var living = Lock(1);
        Lock(2).Dispose();

        Assert.Equal([false, true, null], [Read(1)?.HasEnded, Read(2)?.HasEnded, Read(3)?.HasEnded]);
    }

    [Fact]
    public void The_time_of_a_file_is_the_clock_of_its_process()
    {
        using var living = Lock(1);
        var before = Read(1)!.Value.RunMs;

        File.SetLastWriteTimeUtc(living, File.GetLastWriteTimeUtc(living).AddSeconds(4));

        Assert.Equal(before + 4_000, Read(1)!.Value.RunMs);
    }

    [Fact]
    public void The_file_of_an_ended_process_is_deleted_once_it_has_no_lease()
    {
        using var living = Lock(1);
        Lock(2).Dispose();
        Lock(3).Dispose();
        File.WriteAllText(Path.Combine(_folder, "notes"), "");

        for (var round = 0; round < 600; round++)
        {
            Read(3);
        }

        Assert.Equal(["1", "3", "notes"], Directory.GetFiles(_folder).Select(Path.GetFileName).Order());
    }

    [Fact]
    public void A_node_without_leases_wakes_only_for_the_sweeps_and_reads_again_when_it_asks()
    {
        using var living = Lock(1);
        Read(1);
        for (var round = 0; round < 30; round++)
        {
            _time.RunTimersWithin(TimeSpan.FromHours(1));
        }

        var before = _time.GetTimestamp();
        _time.RunTimersWithin(TimeSpan.FromHours(1));

        Assert.Equal(TimeSpan.FromMinutes(1), _time.GetElapsedTime(before));
        Assert.False(Read(1)!.Value.HasEnded);
    }

    public void Dispose()
    {
        _files.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private SafeFileHandle Lock(int process) =>
        File.OpenHandle(Path.Combine(_folder, $"{process}"), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None);

    /// <summary>Asks for a process, and returns the reading of the next round.</summary>
    private ProcessReading? Read(ulong process)
    {
        _files.Read(process);
        _time.Advance(TimeSpan.FromMilliseconds(200));
        return _files.Read(process);
    }
}
