using System.Collections.Concurrent;
using System.Globalization;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.BenchmarkSilo;

namespace TimeMachine.Benchmarks.Deadlines;

/// <summary>The processes of one Orleans cluster, which run the program in Peers/Silo.</summary>
/// <param name="clusterId">The first silo of the cluster <c>fill</c> creates the tables.</param>
/// <param name="stores">The arguments of PostgreSQL, and those of the node if the product needs one.</param>
internal sealed class Silos(string clusterId, int firstPort, IEnumerable<string> stores, int callerCount) : IDisposable
{
    private readonly List<Application> _silos = [];
    private readonly ConcurrentDictionary<long, long> _latenessUs = new();

    public static string ProgramFile => Application.FileOf("TimeMachine.BenchmarkSilo");

    public IEnumerable<int> ProcessIds => _silos.Select(static silo => silo.ProcessId);

    public int ArrivalCount => _latenessUs.Count;

    public int RepeatCount => _silos.Sum(static silo => silo.RepeatCount);

    public async Task AddAsync()
    {
        _silos.Add(new Application([ProgramFile, clusterId, $"{firstPort + _silos.Count}", .. stores], _latenessUs));
        await _silos[^1].ReadReplyAsync();
    }

    public void KillLast() => _silos[^1].Kill();

    /// <summary>Calls each grain of a series once. The silos share the grains and the callers equally.</summary>
    /// <param name="limit">After this time, no further call begins.</param>
    public async Task<Latencies> CallAsync(string operation, Series series, TimeSpan? limit = null)
    {
        var callers = Math.Max(1, callerCount / _silos.Count);
        var limitMs = (long)(limit ?? Loops.Patience).TotalMilliseconds;
        var replies = await Task.WhenAll(_silos.Select((silo, index) =>
        {
            var part = series.PartAt(index, _silos.Count);
            var grains = $"{part.First} {part.Step} {part.Count} {part.FirstDueMs} {part.GapMs}";
            return silo.AskAsync($"{operation} {grains} {callers} {limitMs}");
        }));
        var latencies = new Latencies();
        foreach (var us in replies.SelectMany(static reply => reply.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            latencies.Record(TimeSpan.FromMicroseconds(long.Parse(us, CultureInfo.InvariantCulture)));
        }

        return latencies;
    }

    /// <summary>Returns the deadlines or ticks of a series that have arrived so far.</summary>
    public DueSeries ArrivalsOf(Series series)
    {
        // The silos report lateness, because a reminder's provider chooses its exact time.
        var startsUs = _latenessUs.ToDictionary(
            static arrival => arrival.Key,
            arrival => (1_000 * (series.FirstDueMs + ((arrival.Key - series.First) * Pace.GapMs))) + arrival.Value);
        return new DueSeries(series.First, series.Count, series.FirstDueMs, Pace.GapMs, startsUs);
    }

    public void Dispose() => _silos.ForEach(static silo => silo.Dispose());
}
