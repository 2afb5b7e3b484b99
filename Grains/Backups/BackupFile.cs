using System.Security.Cryptography;
using System.Text;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Backups;

/// <summary>A backup that was checked as a whole. Its figures come from its pages, and the last line must agree.
/// Format: docs/formats/backup.md.</summary>
public sealed class BackupFile
{
    private static readonly string[] EndFields =
        ["ended_at", "offset", .. BackupPageLine.Kinds, "sha256", BackupWriter.EndChecksum];

    /// <summary>The file stays open, because a newer backup may replace its path while it is restored.</summary>
    private readonly Stream _content;
    private readonly string _path;
    private readonly Dictionary<string, long> _counts = [];
    private readonly Dictionary<int, string> _kindByLine = [];
    private readonly List<long> _due = [];
    private readonly List<(string Db, string Id)> _activeRoutes = [];

    private BackupFile(Stream content, string path) => (_content, _path) = (content, path);

    public DateTimeOffset BegunAt { get; private set; }

    /// <summary>The only database in the backup; null if it has all.</summary>
    public string? Database { get; private set; }

    /// <summary>The fingerprint of the cluster that was backed up; null if the file lacks it.</summary>
    public string? Cluster { get; private set; }

    /// <summary>The parts that a partial backup lacks; null if the backup is complete.</summary>
    public BackupGaps? Gaps { get; private set; }

    /// <summary>The highest offset of all pages.</summary>
    public long Offset { get; private set; }

    /// <summary>The offset that the routes had.</summary>
    public long RoutesOffset { get; private set; }

    public long JobCount => _counts.GetValueOrDefault("jobs");

    public long PausedRouteCount => _counts.GetValueOrDefault("routes") - _activeRoutes.Count;

    /// <summary>When the unfinished jobs are due, in ms since 1970, ascending.</summary>
    public IReadOnlyList<long> Due => _due;

    /// <summary>Whether the lists are filled that a restore needs. They grow with the number of jobs.</summary>
    private bool IsIndexed { get; init; }

    /// <summary>Reads all of a file, and checks that it is complete and unchanged.</summary>
    /// <exception cref="InvalidDataException">It is not.</exception>
    public static async Task<BackupFile> CheckAsync(Stream content, string path)
    {
        if (!content.CanSeek)
        {
            throw new InvalidDataException($"{path} is a pipe. Write the backup to a file first: it is read twice.");
        }

        var file = new BackupFile(content, path) { IsIndexed = true };
        await file.CheckLinesAsync(CancellationToken.None);
        file._due.Sort();
        return file;
    }

    /// <summary>Checks a file like <see cref="CheckAsync"/>, but holds only one line in memory.</summary>
    /// <exception cref="InvalidDataException">The file is incomplete or was changed.</exception>
    internal static Task VerifyAsync(Stream content, string path, CancellationToken token) =>
        new BackupFile(content, path).CheckLinesAsync(token);

    /// <summary>Returns a page of jobs with only its fixed limits of lanes; null if it has none.</summary>
    public static string? OnlyLanesOf(string data) =>
        PageOf(data)?.EncodeOnlyLanes() is { } lanes ? Convert.ToBase64String(lanes) : null;

    /// <summary>Returns a database's routes that were not paused. Null selects all databases.</summary>
    public IReadOnlyList<(string Db, string Id)> ActiveRoutesOf(string? database) =>
        _activeRoutes.FindAll(route => database is null || route.Db == database);

    /// <summary>Reads the data of the pages of some kind.</summary>
    public IAsyncEnumerable<string> PagesAsync(string kind) => BackupLine.ReadAllAsync(_content, _path)
        .Where(line => _kindByLine.GetValueOrDefault(line.Number) == kind).Select(static line => line.TextOf("data"));

    /// <summary>Like <see cref="PagesAsync"/>, but each job and schedule shows whether it had lost its route. A
    /// node gets one page at a time, so it cannot know that.</summary>
    public async IAsyncEnumerable<string> PagesToRestoreAsync(string kind)
    {
        var creations = kind is "jobs" or "schedules" ? await ReadCreationsAsync() : null;
        await foreach (var data in PagesAsync(kind))
        {
            var marked = creations is null ? null : PageOf(data)?.EncodeWithOrphans(creations);
            yield return marked is null ? data : Convert.ToBase64String(marked);
        }
    }

    /// <summary>Reads the names of the schedules that had lost their route by a forced delete.</summary>
    public async Task<HashSet<(string Db, string Collection, string Id)>> ReadOrphanedSchedulesAsync() =>
        await ReadCreationsAsync() is { } creations
            ? await PagesAsync("schedules").SelectMany(data => PageOf(data)?.FindOrphanedSchedules(creations) ?? [])
                .Select(static key => (key.Database, key.Collection, key.Id)).ToHashSetAsync()
            : [];

    /// <summary>Reads the names of all routes, or only of the active ones if a page has a newer form.</summary>
    public async Task<List<(string Db, string Id)>> ReadRoutesAsync() =>
        [.. (await ReadCreationsAsync())?.Keys.Select(static key => (key.Database, key.Id)) ?? _activeRoutes];

    /// <summary>Returns false if no page has a record of the database. Only a node can judge a page of a newer form.
    /// </summary>
    public async Task<bool> MayHaveAsync(string database)
    {
        foreach (var kind in (string[])["routes", "databases", "schedules", "jobs"])
        {
            await foreach (var data in PagesAsync(kind))
            {
                var page = PageOf(data);
                if (page is null || page.CountJobs(database) > 0
                    || page.Routes.Any(route => route.Key.Database == database)
                    || page.Databases.Any(record => record.Name == database)
                    || page.Schedules.Any(schedule => schedule.Key.Database == database))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static BackupPage? PageOf(string data)
    {
        _ = BackupPage.TryRead(Convert.FromBase64String(data), out var page);
        return page;
    }

    /// <returns>Null if the backup lacks the routes, or if a page has a newer form.</returns>
    private async Task<Dictionary<RouteKey, CommandNumber>?> ReadCreationsAsync()
    {
        if (Gaps is { LacksSystemGroup: true })
        {
            return null;
        }

        var creations = new Dictionary<RouteKey, CommandNumber>();
        await foreach (var data in PagesAsync("routes"))
        {
            if (PageOf(data) is not { } page)
            {
                return null;
            }

            page.Routes.ToList().ForEach(route => creations[route.Key] = route.Created);
        }

        return creations;
    }

    private async Task CheckLinesAsync(CancellationToken token)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (isEmpty, hasEnded) = (true, false);
        await foreach (var line in BackupLine.ReadAllAsync(_content, _path))
        {
            token.ThrowIfCancellationRequested();
            if (hasEnded)
            {
                throw line.Refusal("text follows the last line of the backup");
            }

            hasEnded = !isEmpty && (line.Has("sha256") || line.Has("ended_at"));
            if (isEmpty)
            {
                ReadStart(line);
            }
            else if (hasEnded)
            {
                CheckEnd(line, Convert.ToHexStringLower(hash.GetCurrentHash()));
            }
            else if (line.Has(BackupGaps.VNodesField))
            {
                Gaps = Gaps is null ? BackupGaps.Read(line) : throw line.Refusal("the skipped parts are listed again");
            }
            else
            {
                Add(line);
            }

            hash.AppendData(Encoding.UTF8.GetBytes(line.Text + "\n"));
            isEmpty = false;
        }

        if (!hasEnded)
        {
            var problem = isEmpty ? "is empty" : "is incomplete or was changed: its last line is missing";
            throw new InvalidDataException($"{_path} {problem}. Nothing was restored.");
        }
    }

    private void ReadStart(BackupLine line)
    {
        var problem = line.Text.StartsWith('\u001F') ? "is compressed. Unpack it with gunzip first"
            : !line.Text.StartsWith('{') || !line.Has("format") ? "is not a backup, or its first line is missing"
            : line.NumberOf("format") > BackupWriter.Format ? "was made by a newer version"
            : null;
        if (problem is not null)
        {
            throw new InvalidDataException($"{_path} {problem}. Nothing was restored.");
        }

        (BegunAt, Database) = line.NumberOf("format") == BackupWriter.Format
            ? (line.TimeOf("begun_at"), line.TextOrNullOf("db"))
            : throw line.Refusal("format", $"{BackupWriter.Format}");
        Cluster = line.Has("cluster") ? line.TextOrNullOf("cluster") : null;
    }

    private void Add(BackupLine line)
    {
        var page = BackupPageLine.Read(line);
        _counts[page.Kind] = _counts.GetValueOrDefault(page.Kind) + page.Count;
        Offset = Math.Max(Offset, page.Offset);
        RoutesOffset = page.Kind == "routes" ? page.Offset : RoutesOffset;
        if (IsIndexed)
        {
            _kindByLine.Add(line.Number, page.Kind);
            _due.AddRange(page.Due);
            _activeRoutes.AddRange(page.ActiveRoutes);
        }
    }

    private void CheckEnd(BackupLine line, string sha256)
    {
        if (line.TextOf("sha256") != sha256)
        {
            throw line.Refusal("'sha256' is not the checksum of the lines before it");
        }

        if (line.Names.Except(EndFields).FirstOrDefault() is { } unknown)
        {
            throw line.Refusal($"'{unknown[..Math.Min(unknown.Length, 64)]}' is not a field of the last line");
        }

        _ = line.TimeOf("ended_at");
        foreach (var field in BackupPageLine.Kinds.Append("offset"))
        {
            var ofPages = field == "offset" ? Offset : _counts.GetValueOrDefault(field);
            if (line.NumberOf(field) != ofPages)
            {
                throw line.Refusal($"'{field}' is {line.NumberOf(field)}, but the pages have {ofPages}");
            }
        }

        if (line.Has(BackupWriter.EndChecksum)
            && line.TextOf(BackupWriter.EndChecksum) != BackupWriter.EndChecksumOf(line.TextOf("ended_at"), sha256))
        {
            throw line.Refusal($"'{BackupWriter.EndChecksum}' is not the checksum of 'ended_at' and 'sha256'");
        }
    }
}
