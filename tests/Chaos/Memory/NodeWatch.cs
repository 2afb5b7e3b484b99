using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Memory;

/// <summary>Samples the memory and the metrics of a node's present process, until that ends (Linux).</summary>
internal sealed class NodeWatch : IDisposable
{
    private const int TailLines = 30;
    private const long KibPerMib = 1_024;
    private readonly PeriodicTimer _memoryTimer = new(TimeSpan.FromMilliseconds(100));
    private readonly PeriodicTimer _metricsTimer = new(TimeSpan.FromSeconds(2));
    private readonly NodeProcess _node;
    private readonly int _endsBefore;
    private string _metrics = "";

    public NodeWatch(NodeProcess node)
    {
        _node = node;
        _endsBefore = node.Ends;
        _ = SampleMemoryAsync($"/proc/{node.ProcessId}/status");
        _ = SampleMetricsAsync();
    }

    public bool HasEnded => _node.Ends != _endsBefore;

    /// <summary>The peak of the resident memory, as the kernel has recorded it.</summary>
    public long PeakMib { get; private set; }

    /// <summary>The highest sample of the resident memory without mapped files.</summary>
    public long AnonymousPeakMib { get; private set; }

    /// <summary>Returns the end of the node's output, and its last metrics about memory.</summary>
    public IEnumerable<string> Diagnose() =>
    [
        $"output and metrics of {_node.Name}:",
        .. File.ReadLines(Path.Combine(_node.Directory, "node.log")).TakeLast(TailLines),
        .. _metrics.Split('\n')
            .Where(static line => !line.StartsWith('#') && line.Contains("memory_", StringComparison.Ordinal)),
    ];

    public override string ToString() => $"{_node.Name} {PeakMib:N0} MiB (RssAnon {AnonymousPeakMib:N0})";

    public void Dispose()
    {
        _memoryTimer.Dispose();
        _metricsTimer.Dispose();
    }

    private static long MibOf(ReadOnlySpan<byte> status, ReadOnlySpan<byte> name)
    {
        var at = status.IndexOf(name);
        return at < 0 ? 0 : HttpReader.NumberAfter(status[(at + name.Length)..].TrimStart(" \t"u8), []) / KibPerMib;
    }

    private async Task SampleMemoryAsync(string path)
    {
        try
        {
            while (await _memoryTimer.WaitForNextTickAsync())
            {
                var status = await File.ReadAllBytesAsync(path);
                PeakMib = Math.Max(PeakMib, MibOf(status, "VmHWM:"u8));
                AnonymousPeakMib = Math.Max(AnonymousPeakMib, MibOf(status, "RssAnon:"u8));
            }
        }
        catch (IOException)
        {
            // The process has ended.
            Dispose();
        }
    }

    private async Task SampleMetricsAsync()
    {
        while (await _metricsTimer.WaitForNextTickAsync())
        {
            _metrics = await _node.ReadAsync("/metrics") ?? _metrics;
        }
    }
}
