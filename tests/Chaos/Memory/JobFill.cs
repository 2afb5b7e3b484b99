using System.Diagnostics;
using System.Text.Json;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Memory;

/// <summary>Stores seeded jobs in concurrent batches.</summary>
internal sealed class JobFill(WatchedCluster cluster, SeededJobs jobs)
{
    private const int ClientCount = 6;
    private const int BatchJobsMax = 1_000;
    private const int BatchMetaBytesMax = 900_000;

    /// <summary>Gets the number of each acknowledged job, on any thread.</summary>
    public Action<int>? OnStored { get; init; }

    /// <summary>Stores the jobs from a number up to, but not including, another.</summary>
    public Task StoreAsync(int from, int to)
    {
        var batchJobs = Math.Min(BatchJobsMax, BatchMetaBytesMax / jobs.MetaBytes);
        return cluster.RunClientsAsync(ClientCount, async (connection, index) =>
        {
            for (var first = from + (index * batchJobs); first < to; first += ClientCount * batchJobs)
            {
                await StoreBatchAsync(connection, [.. Enumerable.Range(first, Math.Min(batchJobs, to - first))]);
            }
        });
    }

    private async Task StoreBatchAsync(RawConnection connection, List<int> numbers)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            var body = $"[{string.Join(',', numbers.Select(number => jobs.JsonOf(number)))}]";
            await cluster.SendAsync(connection, $"POST {jobs.Path}/batch", body);
            if (connection.Body.Count("\"status\":20"u8) == numbers.Count)
            {
                numbers.ForEach(number => OnStored?.Invoke(number));
                return;
            }

            var refusals = FindRefusals(JsonElement.Parse(connection.Body), numbers);
            if (refusals.Count == 0)
            {
                return;
            }

            numbers = [.. refusals.Keys];
            await cluster.BackOffAsync(began, $"a batch returned {refusals[numbers[0]]}");
        }
    }

    private Dictionary<int, JsonElement> FindRefusals(JsonElement response, List<int> numbers)
    {
        var refusals = new Dictionary<int, JsonElement>();
        foreach (var result in response.GetProperty("results").EnumerateArray())
        {
            var number = numbers[result.GetProperty("index").GetInt32()];
            var status = result.GetProperty("status").GetInt32();
            if (WatchedCluster.IsOverload(status))
            {
                refusals.Add(number, result);
            }
            else if (status < 300 || result.GetRawText().Contains("\"same_content\":true", StringComparison.Ordinal))
            {
                OnStored?.Invoke(number);
            }
            else
            {
                throw new RunFailedException($"a batch returned {result}");
            }
        }

        return refusals;
    }
}
