using System.Globalization;
using System.Text.Json.Nodes;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Backups;

/// <summary>Writes the jobs, schedules, routes, API keys and database limits of a running cluster. It holds one page
/// in memory.</summary>
/// <param name="source">The cluster. Each method rethrows its final error.</param>
/// <param name="time">The clock for the times in the file, and for waits.</param>
public sealed class BackupMaker(IBackupSource source, TimeProvider time)
{
    /// <summary>The name of a partial backup ends with this, so it never replaces a complete one.</summary>
    public const string PartialSuffix = ".partial";

    /// <summary>The only database that the source reads; null for all.</summary>
    public string? Database { get; init; }

    /// <summary>The fingerprint of the cluster; null if it is unknown.</summary>
    public string? Cluster { get; init; }

    /// <summary>How long the read of one page is repeated. The default outlasts the restart of a node.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Gets the number of jobs in each page.</summary>
    public Action<long>? OnProgress { get; init; }

    /// <summary>Writes a private file, which gets its name only after it was read back and verified.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="InvalidDataException">The backup could not be restored.</exception>
    public Task<BackupResult> WriteFileAsync(string path, CancellationToken token) =>
        WriteFileAsync(path, beforeCommit: null, token);

    /// <summary>Writes a backup to a stream.</summary>
    /// <exception cref="InvalidDataException">The backup could not be restored, or would be empty.</exception>
    public async Task<BackupResult> WriteAsync(Stream output, CancellationToken token)
    {
        var file = new BackupWriter(output);
        await file.WriteAsync(new JsonObject
        {
            ["format"] = BackupWriter.Format,
            ["begun_at"] = Now(),
            ["db"] = Database,
            ["cluster"] = Cluster,
        });
        var pages = new IntactPages(source, Patience, time);
        var counts = BackupPageLine.Kinds.ToDictionary(static kind => kind, static _ => 0L);
        var offset = 0L;
        var losses = new HashSet<long>();
        var scheduleCount = 0L;
        await foreach (var page in pages.ReadAsync(token))
        {
            var kind = (string)page["kind"]!;
            var count = (long)page["count"]!;
            offset = Math.Max(offset, (long)page["offset"]!);
            CheckRestorable(kind, offset);
            counts[kind] += count;
            losses.UnionWith(page["losses"]?.AsArray().GetValues<long>() ?? []);
            scheduleCount += kind == "schedules" ? count - CountDeclarations(page) : 0;
            await file.WriteAsync(page);
            OnProgress?.Invoke(kind == "jobs" ? count : 0);
        }

        CheckContent(counts.Values.Sum(), pages.Gaps);
        if (pages.Gaps is { } gaps)
        {
            await file.WriteAsync(gaps.ToLine());
        }

        await file.EndAsync(EndOf(counts, offset));
        return new BackupResult(counts["jobs"], counts["routes"], scheduleCount, pages.Gaps)
        {
            LossSum = losses.Sum(),
        };
    }

    internal async Task<BackupResult> WriteFileAsync(
        string path, Action<BackupResult>? beforeCommit, CancellationToken token)
    {
        using var draft = new BackupDraft(path);
        var result = await WriteAsync(draft.Stream, token);
        await BackupFile.VerifyAsync(draft.Stream, path, token);
        beforeCommit?.Invoke(result);
        var name = result.Gaps is null ? path : path + PartialSuffix;
        draft.Commit(name);
        return result with { Path = name };
    }

    private static int CountDeclarations(JsonObject page)
    {
        _ = BackupPage.TryRead(Convert.FromBase64String((string)page["data"]!), out var content);
        return content?.Schedules.Count(static one => one.Key.Collection == ReservedNames.Declarations) ?? 0;
    }

    /// <summary>A file that no restore accepts must not replace an older backup, or pass for a success.</summary>
    private static void CheckRestorable(string kind, long offset)
    {
        if (!BackupPageLine.Kinds.Contains(kind))
        {
            throw new InvalidDataException($"The cluster has '{kind}', which only a newer tm can back up.");
        }

        if (offset > BackupPageLine.OffsetMax)
        {
            throw new InvalidDataException(
                $"The cluster's offset {offset} is above {BackupPageLine.OffsetMax}, so its backup could not be "
                + "restored: new versions would pass 2^53. See docs/backup.md.");
        }
    }

    private void CheckContent(long recordCount, BackupGaps? gaps)
    {
        if (recordCount == 0 && gaps is not null)
        {
            throw new InvalidDataException($"The backup would be empty, because {gaps} cannot be read.");
        }

        if (recordCount == 0 && Database is not null)
        {
            throw new InvalidDataException($"There is nothing in a database '{Database}'.");
        }
    }

    private JsonObject EndOf(Dictionary<string, long> counts, long offset) => new()
    {
        ["ended_at"] = Now(),
        ["offset"] = offset,
        ["jobs"] = counts["jobs"],
        ["databases"] = counts["databases"],
        ["keys"] = counts["keys"],
        ["routes"] = counts["routes"],
        ["schedules"] = counts["schedules"],
    };

    private string Now() => time.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
}
