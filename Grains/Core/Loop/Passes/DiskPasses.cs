using System.IO;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Runs the scrubs and the erasures of a node, and stores their progress (ADR 0053).</summary>
/// <remarks>Any thread may read the options and the ages.</remarks>
public sealed class DiskPasses
{
    /// <summary>A crash repeats the steps of at most this time, in ms.</summary>
    private const long SaveEveryMsMax = 600_000;

    private const int SavesPerPeriodMin = 20;
    private readonly NodeLoop _loop;
    private readonly LoopPorts _ports;
    private readonly LogRenewal _renewal;
    private readonly Scrubber _scrubber;
    private readonly Eraser _eraser;
    private MonoMs _saveAt;
    private int _openSaveCount;

    internal DiskPasses(NodeLoop loop, LoopPorts ports, NodeOptions options, bool isLogDamaged = false)
    {
        _loop = loop;
        _ports = ports;
        Options = options.Scrub;

        // A checkpoint is due at its age limit, and may then wait for the checkpoints of other replicas.
        var checkpointMs = 2 * options.Checkpoints.AgeMsMax;
        _renewal = new LogRenewal(loop, ports, checkpointMs);
        _scrubber = new Scrubber(loop, ports, Options, _renewal) { OnProgress = SaveIfDue };
        _eraser = new Eraser(loop, ports, Options, checkpointMs, _renewal) { OnProgress = SaveIfDue };
        if (ports.Scrub is { } disk)
        {
            Load(disk);
        }

        if (isLogDamaged && ports.Scrub is not null)
        {
            _renewal.Begin();
        }
    }

    public ScrubOptions Options { get; }

    /// <summary>The time since the last complete scrub ended, in ms. The disk's first use counts as one.</summary>
    public long ScrubAgeMs => _loop.Now - _scrubber.Progress.LastEndedAt;

    /// <summary>Rows that were removed longer ago than this have left the stores and the log, with all their copies, in
    /// ms. It counts from the beginning of the last complete erasure, or from the disk's first use.</summary>
    public long ErasureAgeMs => _loop.Now - _eraser.Progress.LastBegunAt + Options.CopyLagMs;

    /// <summary>The number of complete scrubs since the start.</summary>
    public long ScrubCount => _scrubber.CompletedCount;

    /// <summary>The number of complete erasures since the start.</summary>
    public long ErasureCount => _eraser.CompletedCount;

    /// <summary>When the next step is due. While the log is lost, nothing on the disks may change.</summary>
    public MonoMs NextDeadline => _loop.IsLogLost ? MonoMs.Never : MonoMs.Min(_scrubber.NextAt, _eraser.NextAt);

    /// <summary>Called at the end of each turn.</summary>
    internal void Advance(MonoMs now)
    {
        if (now >= NextDeadline)
        {
            _scrubber.Advance(now);
            _eraser.Advance(now);
        }

        _renewal.Advance(now);
    }

    /// <summary>Without stored progress, a scrub begins at once, and the first erasure after its period.</summary>
    private void Load(IScrubDisk disk)
    {
        var now = _ports.Clock.Sample();
        var reader = new ByteReader(TryRead(disk));
        var scrub = PassProgress.Read(ref reader, now, unknown: now.Mono - _scrubber.PeriodMs);
        var erasure = PassProgress.Read(ref reader, now, unknown: now.Mono - _eraser.PeriodMs);
        var first = new PassProgress { BegunAt = now.Mono, LastBegunAt = now.Mono, LastEndedAt = now.Mono };
        _scrubber.Resume(reader.Failed ? first with { IsRunning = true } : scrub);
        _eraser.Resume(reader.Failed ? first : erasure);
    }

    /// <summary>The node needs no progress to run, so a failed read must not prevent its start.</summary>
    private byte[]? TryRead(IScrubDisk disk)
    {
        try
        {
            return disk.ReadProgress();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _loop.NoteDiskError(GroupId.System, failure);
            return null;
        }
    }

    private void SaveIfDue(DiskPass pass)
    {
        // Saves that piled up behind a slow disk would delay the note of the log's epoch.
        if (pass.Progress.IsRunning && (_loop.Now < _saveAt || _openSaveCount > 0))
        {
            return;
        }

        _saveAt = _loop.Now + Math.Min(SaveEveryMsMax, Options.PeriodMs / SavesPerPeriodMin);
        var now = _ports.Clock.Sample();
        var writer = new ByteWriter();
        _scrubber.Progress.Write(writer, now);
        _eraser.Progress.Write(writer, now);
        var progress = writer.Written.ToArray();
        _openSaveCount++;
        _ports.Background.Run(BackgroundKind.Notes, () => Save(progress));
    }

    /// <summary>Runs in the background.</summary>
    private void Save(byte[] progress)
    {
        try
        {
            _ports.Scrub!.WriteProgress(progress);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _ports.Background.Post(() => _loop.NoteDiskError(GroupId.System, failure));
        }

        _ports.Background.Post(() => _openSaveCount--);
    }
}
