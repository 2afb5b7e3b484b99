using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Memory;

/// <summary>Compares a restarted cluster with the ledgers.</summary>
internal sealed class LossCheck(WatchedCluster cluster, Report report)
{
    private const int ClientCount = 16;
    private const int SampleJobsMax = 30_000;
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);

    public async Task CountAsync(CollectionLedger ledger)
    {
        var name = ledger.Jobs.Name;
        using var connections = cluster.Connect(1);
        await cluster.SendAsync(connections[0], $"GET /count/{ledger.Jobs.Database}?collection={name}");
        var total = HttpReader.NumberAfter(connections[0].Body, "\"total\":"u8);
        var cancelled = HttpReader.NumberAfter(connections[0].Body, "\"cancelled\":"u8);
        report.Require(total >= ledger.Created.Count, $"{name} has {total:N0} of {ledger.Created.Count:N0} jobs");
        report.Require(
            cancelled >= ledger.Cancelled.Count, $"{name} has {cancelled:N0} of {ledger.Cancelled.Count:N0} cancels");
    }

    /// <summary>Reads a sample each of the filled, created, cancelled and moved jobs, and returns the count.</summary>
    public async Task<int> ReadAsync(CollectionLedger ledger)
    {
        IEnumerable<int>[] kinds =
        [
            ledger.Created.Numbers.Where(number => number < ledger.FillCount),
            ledger.Created.Numbers.Where(number => number >= ledger.FillCount),
            ledger.Cancelled.Numbers,
            ledger.MovedToMs.Keys,
        ];
        var sample = kinds.SelectMany(static kind => kind.Shuffle().Take(SampleJobsMax)).Distinct().ToList();
        var wrong = new ConcurrentQueue<string>();
        await cluster.RunClientsAsync(ClientCount, async (connection, index) =>
        {
            for (var i = index; i < sample.Count; i += ClientCount)
            {
                var path = ledger.Jobs.PathOf(sample[i]);
                var status = await cluster.SendAsync(connection, $"GET {path}", allowed: 404);
                if (status == 404 || !ledger.Matches(sample[i], JsonElement.Parse(connection.Body)))
                {
                    wrong.Enqueue(path);
                }
            }
        });
        report.Require(wrong.IsEmpty, $"{wrong.Count:N0} jobs are missing or wrong, such as {wrong.FirstOrDefault()}");
        return sample.Count;
    }

    /// <summary>Pulls until all due jobs have arrived, or none has for two minutes.</summary>
    public async Task DrainAsync(CollectionLedger pulled, CollectionLedger sent)
    {
        using var connections = cluster.Connect(1);
        var worker = new MixedLoad(cluster);
        var silence = Stopwatch.StartNew();
        var missingCount = pulled.CountMissing() + sent.CountMissing();
        while (missingCount > 0 && silence.Elapsed < SilenceMax)
        {
            await worker.PullAsync(connections[0], pulled);
            var before = missingCount;
            missingCount = pulled.CountMissing() + sent.CountMissing();
            if (missingCount < before)
            {
                silence.Restart();
            }
        }

        report.Require(
            missingCount == 0,
            $"{pulled.CountMissing():N0} jobs of workers and {sent.CountMissing():N0} webhooks have not arrived");
    }
}
