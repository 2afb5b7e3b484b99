using System.Diagnostics.Metrics;
using System.Globalization;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Backups;

/// <summary>The state of a node's own backups, for its health and its metrics. One thread changes it, and any thread
/// may read it. Reading never touches the disk, which may hang.</summary>
internal sealed class BackupStatus(NodeServiceOptions options, TimeProvider time)
{
    /// <summary>A backup is too old after this many intervals.</summary>
    private const int IntervalsMax = 2;

    private volatile Age? _age;
    private volatile BackupFailure? _failure;

    public BackupFailure? Failure { get => _failure; set => _failure = value; }

    /// <summary>When the last complete backup began; null if none is known.</summary>
    public DateTimeOffset? LastAt => _age is { HasBackup: true } age ? age.Since : null;

    /// <summary>The problems as a part of a sentence, without a final full stop; empty if there are none.</summary>
    public string Problem => (FindOldAge(), _failure) switch
    {
        (null, null) => "",
        (null, var failure) => failure.Text,
        (var age, null) => age.ToString(),
        var (age, failure) => $"{age}, and {failure.Text}",
    };

    public void NoteLast(DateTimeOffset begunAt) => _age = new Age(begunAt, HasBackup: true);

    /// <summary>Notes that no backup is known, and when backups were enabled.</summary>
    public void NoteNone(DateTimeOffset since) => _age = new Age(since, HasBackup: false);

    public void AddMetrics(Meter meter) => meter.CreateObservableGauge<int>(
        "backup_problem",
        () =>
        [
            Measure("failed", _failure is { IsPartial: false }),
            Measure("partial", _failure is { IsPartial: true }),
            Measure("old", FindOldAge() is not null),
        ],
        description: "1 if this node's last backup failed or is partial, or its last complete one is too old.");

    private static Measurement<int> Measure(string reason, bool applies) =>
        new(applies ? 1 : 0, new KeyValuePair<string, object?>("reason", reason));

    private Age? FindOldAge() =>
        _age is { } age && time.GetUtcNow() - age.Since > options.Backup.Interval * IntervalsMax ? age : null;

    private sealed record Age(DateTimeOffset Since, bool HasBackup)
    {
        public override string ToString()
        {
            var since = Since.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
            return HasBackup ? $"the last complete backup is from {since}" : $"no backup was completed since {since}";
        }
    }
}

/// <summary>Why the last attempt at a backup has failed.</summary>
/// <param name="Text">A part of a sentence, without a final full stop. Clients without a key can read it.</param>
/// <param name="IsPartial">Whether the attempt has written a partial backup.</param>
internal sealed record BackupFailure(string Text, bool IsPartial);
