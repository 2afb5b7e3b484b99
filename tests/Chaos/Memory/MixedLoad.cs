using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Memory;

/// <summary>Runs several kinds of work at full speed, until a process ends.</summary>
/// <remarks>Jobs with even numbers are cancelled, and those with odd numbers are moved.</remarks>
internal sealed class MixedLoad(WatchedCluster cluster)
{
    private const int ClientCount = 16;
    private const int WorkerCount = 3;
    private readonly ConcurrentDictionary<string, long> _counts = new();
    private readonly ConcurrentDictionary<string, string> _problems = new();
    private readonly List<Task> _work = [];

    /// <summary>The first failure of each kind of work, and the kinds that have made no progress.</summary>
    public IEnumerable<string> Problems => _problems.Values.Concat(
        _counts.Where(static kind => kind.Value == 0).Select(static kind => $"no {kind.Key}"));

    /// <summary>Whether each kind of work has made progress.</summary>
    public bool HasProgressed => _counts.Values.All(static count => count > 0);

    public void StartCreates(CollectionLedger ledger, int clientCount = ClientCount) =>
        Start($"creates ({ledger.Jobs.Name})", clientCount, async (connection, _) =>
        {
            var number = ledger.NextNumber();
            await cluster.SendAsync(connection, $"POST {ledger.Jobs.Path}", ledger.Jobs.JsonOf(number));
            ledger.Created.Add(number);
            return 1;
        });

    public void StartReads(CollectionLedger ledger) => Start("reads", ClientCount, async (connection, _) =>
    {
        await cluster.SendAsync(connection, $"GET {ledger.Jobs.PathOf(Random.Shared.Next(ledger.FillCount))}");
        return 1;
    });

    public void StartMoves(CollectionLedger ledger)
    {
        // Each job belongs to one client, so that its moves have an order.
        var clientCount = Math.Min(ClientCount, ledger.FillCount / 2);
        var shareCount = ledger.FillCount / 2 / clientCount;
        Start("moves", clientCount, async (connection, index) =>
        {
            var number = (2 * ((index * shareCount) + Random.Shared.Next(shareCount))) + 1;
            var dueMs = ledger.MovedToMs.GetValueOrDefault(number, ledger.Jobs.DueMsOf(number));
            dueMs += TimeSpan.MillisecondsPerHour;
            ledger.Addressed.Add(number);
            var body = $$"""{"trigger_time":{{dueMs}}}""";
            await cluster.SendAsync(connection, $"POST {ledger.Jobs.PathOf(number)}/move", body);
            ledger.MovedToMs[number] = dueMs;
            return 1;
        });
    }

    public void StartCancels(CollectionLedger ledger)
    {
        var sentCount = 0L;
        Start("cancels", ClientCount, async (connection, _) =>
        {
            var index = Interlocked.Increment(ref sentCount);
            if (index > ledger.FillCount / 2)
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
                return 0;
            }

            var number = 2 * SeededJobs.Scatter(index, ledger.FillCount / 2);
            ledger.Addressed.Add(number);
            await cluster.SendAsync(connection, $"DELETE {ledger.Jobs.PathOf(number)}");
            ledger.Cancelled.Add(number);
            return 1;
        });
    }

    /// <summary>Reads all pages of a path, again and again. A query parameter can be appended to the path.</summary>
    public void StartPages(string kind, string path)
    {
        var cursor = "";
        Start($"{kind} pages", 1, async (connection, _) =>
        {
            await cluster.SendAsync(connection, $"GET {path}{cursor}");
            cursor = CursorOf(connection.Body);
            if (cursor.Length == 0)
            {
                Add($"complete {kind} passes", 1);
            }

            return 1;
        });
    }

    public void StartPulls(CollectionLedger ledger) =>
        Start("pulled jobs", WorkerCount, (connection, _) => PullAsync(connection, ledger));

    /// <summary>Pulls once, settles the jobs, and returns their count.</summary>
    public async Task<int> PullAsync(RawConnection connection, CollectionLedger ledger)
    {
        var route = $"POST /route/{ledger.Jobs.Database}/{ledger.Jobs.Name}";
        await cluster.SendAsync(connection, $"{route}/pull", """{"max":1000,"wait_ms":1000,"worker":"memory"}""");
        var outcomes = new List<string>();
        foreach (var job in JsonElement.Parse(connection.Body).GetProperty("jobs").EnumerateArray())
        {
            ledger.Arrived.Add(job.GetProperty("meta").GetProperty("n").GetInt32());
            outcomes.Add($$"""{"lease":{{job.GetProperty("lease").GetRawText()}},"outcome":"done"}""");
        }

        if (outcomes.Count > 0)
        {
            await cluster.SendAsync(connection, $"{route}/settle", $$"""{"jobs":[{{string.Join(',', outcomes)}}]}""");
        }

        return outcomes.Count;
    }

    public void Add(string kind, int count) => _counts.AddOrUpdate(kind, count, (_, before) => before + count);

    /// <summary>Waits for all clients, after a process has ended.</summary>
    public Task EndAsync() => Task.WhenAll(_work);

    public override string ToString() => string.Join(
        ", ", _counts.Keys.Order(StringComparer.Ordinal).Select(kind => $"{_counts[kind]:N0} {kind}"));

    private static string CursorOf(ReadOnlySpan<byte> page)
    {
        var name = "\"cursor\":\""u8;
        var at = page.LastIndexOf(name);
        if (at < 0)
        {
            return "";
        }

        var rest = page[(at + name.Length)..];
        return $"cursor={Uri.EscapeDataString(Encoding.UTF8.GetString(rest[..rest.IndexOf((byte)'"')]))}";
    }

    private void Start(string kind, int clientCount, Func<RawConnection, int, Task<int>> step)
    {
        Add(kind, 0);
        _work.Add(cluster.RunClientsAsync(
            clientCount, (connection, index) => RepeatAsync(kind, () => step(connection, index))));
    }

    private async Task RepeatAsync(string kind, Func<Task<int>> step)
    {
        while (!cluster.HasEnded)
        {
            try
            {
                Add(kind, await step());
            }
            catch (RunFailedException) when (cluster.HasEnded)
            {
                return;
            }
            catch (RunFailedException error)
            {
                _problems.TryAdd(kind, $"{kind}: {error.Message}");
            }
        }
    }
}
