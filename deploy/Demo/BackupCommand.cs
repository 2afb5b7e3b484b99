using System.Globalization;
using System.Text.Json.Nodes;

namespace TimeMachine.Demo;

/// <summary>Writes the jobs, routes, API keys and database limits of a running cluster to a file or to the standard
/// output.</summary>
internal sealed class BackupCommand(ClusterCalls cluster, TimeProvider time, TextWriter progress)
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(3);

    /// <summary>Writes a file that is complete, or none.</summary>
    public async Task<int> RunAsync(string path, string? database)
    {
        if (path == "-")
        {
            await using var output = Console.OpenStandardOutput();
            await WriteAsync(output, database);
            return 0;
        }

        // The file is new and has its own name: an existing one could be readable by others, or belong to another run.
        var partial = $"{path}.{Path.GetRandomFileName()}.partial";
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            // Each write reports an error of the disk. A later flush would hide it.
            Options = FileOptions.WriteThrough,
        };
        if (!OperatingSystem.IsWindows())
        {
            // It contains the data of all jobs.
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            await using (var file = new FileStream(partial, options))
            {
                await WriteAsync(file, database);
            }

            File.Move(partial, path, overwrite: true);
            return 0;
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private async Task WriteAsync(Stream output, string? database)
    {
        var file = new BackupWriter(output);
        await file.WriteAsync(new JsonObject
        {
            ["format"] = BackupWriter.Format,
            ["begun_at"] = Now(),
            ["db"] = database,
        });
        var counts = new SortedDictionary<string, long>(StringComparer.Ordinal)
        {
            ["databases"] = 0,
            ["jobs"] = 0,
            ["keys"] = 0,
            ["routes"] = 0,
        };
        var (offset, printed) = (0L, time.GetTimestamp());
        string? cursor = null;
        do
        {
            var page = await cluster.SendAsync(HttpMethod.Get, PathOf(database, cursor), null);
            cursor = page["cursor"]?.GetValue<string>();
            page.Remove("cursor");
            counts[page["kind"]!.GetValue<string>()] += page["count"]!.GetValue<long>();
            offset = Math.Max(offset, page["offset"]!.GetValue<long>());
            await file.WriteAsync(page);
            if (time.GetElapsedTime(printed) >= ProgressEvery)
            {
                printed = time.GetTimestamp();
                await progress.WriteLineAsync($"  {counts["jobs"]} jobs");
            }
        }
        while (cursor is not null);

        if (database is not null && counts.Values.Sum() == 0)
        {
            throw new InvalidDataException($"There is nothing in a database '{database}'.");
        }

        await file.EndAsync(new JsonObject
        {
            ["ended_at"] = Now(),
            ["offset"] = offset,
            ["jobs"] = counts["jobs"],
            ["databases"] = counts["databases"],
            ["keys"] = counts["keys"],
            ["routes"] = counts["routes"],
        });
        await progress.WriteLineAsync($"backup: {counts["jobs"]} jobs, {counts["routes"]} routes");
    }

    private static string PathOf(string? database, string? cursor)
    {
        var query = new List<string>();
        if (database is not null)
        {
            query.Add("db=" + Uri.EscapeDataString(database));
        }

        if (cursor is not null)
        {
            query.Add("cursor=" + Uri.EscapeDataString(cursor));
        }

        return query.Count == 0 ? "/backup" : "/backup?" + string.Join('&', query);
    }

    private string Now() => time.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
}
