using Microsoft.Extensions.Time.Testing;
using TimeMachine.Local;

namespace TimeMachine.Silo.Tests.Local;

public sealed class ProcessFileTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("time-machine-process-").FullName;
    private readonly FakeTimeProvider _time = new();
    private readonly ProcessFile _file;
    private readonly string _filePath;
    private readonly DateTime _begun;

    public ProcessFileTests()
    {
        _file = new ProcessFile(new LocalDirectory(_path), _time, Assert.Fail);
        _filePath = Path.Combine(_path, NodeFolder.FirstNode, "workers", _file.Open()!);
        _begun = File.GetLastWriteTimeUtc(_filePath);
    }

    public void Dispose()
    {
        _file.Dispose();
        Directory.Delete(_path, recursive: true);
    }

    [Fact]
    public void The_time_of_a_process_that_renews_its_leases_advances_each_second()
    {
        for (var round = 0; round < 4; round++)
        {
            _file.Open();

            Assert.Equal(Enumerable.Range((5 * round) + 1, 5), Run(seconds: 5));
        }
    }

    [Fact]
    public void The_time_of_an_idle_process_advances_in_long_steps_until_its_next_request()
    {
        Run(seconds: 10);

        var idle = Run(seconds: 20);
        _file.Open();

        Assert.Equal([10, 20, 30], idle.Distinct());
        Assert.Equal([31, 32], Run(seconds: 2));
    }

    /// <summary>Returns the file's time after each second, in seconds since its creation.</summary>
    private List<int> Run(int seconds)
    {
        var times = new List<int>();
        while (times.Count < seconds)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            times.Add((int)Math.Round((File.GetLastWriteTimeUtc(_filePath) - _begun).TotalSeconds));
        }

        return times;
    }
}
