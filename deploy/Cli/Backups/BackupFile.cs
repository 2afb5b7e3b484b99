using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Reads a backup from a file.</summary>
/// <param name="Content">The open file. A newer backup may replace its path while it is restored.</param>
/// <param name="Offset">The highest offset of all pages.</param>
/// <param name="JobCount">The number of jobs.</param>
/// <param name="Due">When the unfinished jobs are due, in ms since 1970, ascending.</param>
/// <param name="ActiveRoutes">The routes that were not paused.</param>
internal sealed record BackupFile(
    Stream Content,
    long Offset,
    long JobCount,
    IReadOnlyList<long> Due,
    IReadOnlyList<(string Db, string Id)> ActiveRoutes)
{
    /// <summary>Reads all of a file, and checks that it is complete and unchanged.</summary>
    /// <exception cref="InvalidDataException">It is not.</exception>
    public static async Task<BackupFile> CheckAsync(Stream content, string path)
    {
        if (!content.CanSeek)
        {
            throw new InvalidDataException($"{path} is a pipe. Write the backup to a file first: it is read twice.");
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var due = new List<long>();
        var routes = new List<(string Db, string Id)>();
        JsonObject? last = null;
        var isFirst = true;
        try
        {
            await foreach (var line in LinesAsync(content))
            {
                var digest = Convert.ToHexStringLower(hash.GetCurrentHash());
                hash.AppendData(Encoding.UTF8.GetBytes(line + "\n"));
                var read = JsonNode.Parse(line)!.AsObject();
                if (isFirst && read["format"]?.GetValue<int>() != BackupWriter.Format)
                {
                    throw new InvalidDataException($"{path} is no backup, or was made by a newer version.");
                }

                isFirst = false;
                due.AddRange((read["due"]?.AsArray() ?? []).Select(time => time!.GetValue<long>()));
                routes.AddRange((read["active_routes"]?.AsArray() ?? []).Select(
                    route => (route!["db"]!.GetValue<string>(), route["id"]!.GetValue<string>())));
                last = read["sha256"]?.GetValue<string>() == digest ? read : null;
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or NullReferenceException)
        {
            throw new InvalidDataException($"{path} is damaged, or is not a backup. Nothing was restored.", error);
        }

        if (last is null)
        {
            throw new InvalidDataException($"{path} is incomplete or was changed. Nothing was restored.");
        }

        due.Sort();
        return new BackupFile(content, last["offset"]!.GetValue<long>(), last["jobs"]!.GetValue<long>(), due, routes);
    }

    /// <summary>Reads the pages of some kind.</summary>
    public async IAsyncEnumerable<string> PagesAsync(string kind)
    {
        var start = $"{{\"kind\":\"{kind}\"";
        await foreach (var line in LinesAsync(Content))
        {
            if (line.StartsWith(start, StringComparison.Ordinal))
            {
                yield return JsonNode.Parse(line)!["data"]!.GetValue<string>();
            }
        }
    }

    private static async IAsyncEnumerable<string> LinesAsync(Stream content)
    {
        content.Position = 0;
        using var reader = new StreamReader(content, leaveOpen: true);
        while (await reader.ReadLineAsync() is { } line)
        {
            yield return line;
        }
    }
}
