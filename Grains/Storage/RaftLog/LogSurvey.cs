using TimeMachine.Core.Log;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.RaftLog;

/// <summary>The result of reading a node's log offline. The node may be running; nothing is changed.</summary>
internal sealed class LogSurvey : IDisposable
{
    private const int LooksMax = 3;
    private readonly SegmentImages _images = new();
    private readonly List<SlotSurvey> _slots = [];
    private readonly List<LogFinding> _findings = [];

    /// <summary>The slots, ordered by number.</summary>
    public IReadOnlyList<SlotSurvey> Slots => _slots;

    /// <summary>The log's id, from its newest segment.</summary>
    public ulong LogId { get; private set; }

    /// <summary>The size of a segment in bytes; 0 if unknown.</summary>
    public int SegmentBytes { get; private set; }

    /// <summary>The oldest epoch in use.</summary>
    public uint OldestEpoch { get; private set; }

    public uint TailEpoch { get; private set; }

    /// <summary>The result of a recovery from these slots; null if there is no segment.</summary>
    public LogRecoveryResult? Recovered { get; private set; }

    public IReadOnlyList<LogFinding> Findings => _findings;

    /// <summary>Reads a log. Bytes that a running node is writing can look damaged, so damage is reported only if each
    /// of several passes finds it.</summary>
    public static LogSurvey Of(IFileSystem files, string directory)
    {
        var survey = Once(files, directory);
        for (var look = 1; look < LooksMax && survey._findings.Count > 0; look++)
        {
            var before = survey;
            survey = Once(files, directory);
            survey._findings.RemoveAll(finding => !before._findings.Contains(finding));
            before.Dispose();
        }

        return survey;
    }

    /// <summary>Frees the memory. <see cref="Recovered"/> must not be used afterwards.</summary>
    public void Dispose() => _images.Dispose();

    public string StateOf(SlotSurvey slot) => slot switch
    {
        { IsEmpty: true } => "free",
        { Epoch: 0 } => "unknown",
        _ when IsForeign(slot) => "foreign",
        _ when slot.Epoch < OldestEpoch => "free",
        _ when slot.Epoch > TailEpoch => "cut",
        _ => "used",
    };

    private static LogSurvey Once(IFileSystem files, string directory)
    {
        var survey = new LogSurvey();
        var paths = new Dictionary<int, string>();
        foreach (var path in files.Files(directory))
        {
            if (LogDirectory.SlotOf(path) is { } slot)
            {
                using var file = files.Open(path, FileOpening.Read);
                survey._images.Add(slot, file);
                paths[slot] = path;
            }
        }

        survey.CopyGrowingSlots(files, paths);
        foreach (var image in survey._images.All)
        {
            var slot = new SlotSurvey(image.Slot, image.Bytes);
            slot.Look();
            survey._slots.Add(slot);
        }

        survey.Judge();
        return survey;
    }

    private static int? StatedBytesOf(SegmentImage image) =>
        SegmentHeader.TryRead(image.Bytes.Span, out var header) ? header.SegmentBytes : null;

    /// <summary>A running node shortens its files if their growth fails, but never below a size that a header states.
    /// Reading a mapping beyond the end of its file would end this process with SIGBUS.</summary>
    private void CopyGrowingSlots(IFileSystem files, Dictionary<int, string> paths)
    {
        var statedBytes = _images.All.Max(StatedBytesOf) ?? int.MaxValue;
        foreach (var image in _images.All.Where(image => image.Bytes.Length > statedBytes).ToList())
        {
            using var file = files.Open(paths[image.Slot], FileOpening.Read);
            _images.ReplaceByCopy(image.Slot, file);
        }
    }

    private void Judge()
    {
        if (_slots.MaxBy(static slot => slot.Epoch) is not { Epoch: > 0 } newest)
        {
            _findings.Add(new LogFinding(null, null, null, "there is no segment of a log"));
            return;
        }

        LogId = newest.LogId;
        SegmentBytes = _slots.Max(static slot => slot.Header?.SegmentBytes ?? slot.Length);
        Recovered = LogRecovery.Recover(OptionsOf(), _images.All, new MonoMs(0));
        if (Recovered.Status != LogRecoveryStatus.Recovered)
        {
            _findings.Add(new LogFinding(null, null, null, $"recovery fails: {Recovered.Status}"));
            return;
        }

        TailEpoch = _slots.Find(slot => slot.Slot == Recovered.TailSlot)?.Epoch ?? 0;
        if (TailEpoch == 0)
        {
            // The slots are mapped, so a running node may have begun this one since it was surveyed.
            _findings.Add(new LogFinding(null, null, null, "the log has changed while it was read"));
            return;
        }

        OldestEpoch = _slots.Where(slot => !IsForeign(slot) && slot.Epoch <= TailEpoch).Max(slot => slot.OldestEpoch);
        CheckSlots();
        CheckGroups(Recovered);
    }

    private LogOptions OptionsOf()
    {
        var least = Math.Max(SegmentBytes, LogOptions.SegmentBytesMin);
        return new LogOptions
        {
            LogId = LogId,
            SegmentBytes = (least + 4_095) / 4_096 * 4_096,
            ReserveBytes = 0,
        };
    }

    private void CheckSlots()
    {
        var used = _slots.FindAll(slot => StateOf(slot) == "used");
        foreach (var slot in _slots)
        {
            if (IsForeign(slot) && slot.Epoch > 0)
            {
                _findings.Add(new LogFinding(slot.Slot, 0, null, "it belongs to another log or slot"));
            }
        }

        foreach (var slot in used)
        {
            var next = used.Find(other => other.Header?.PreviousEpoch == slot.Epoch);
            var end = slot.Epoch == TailEpoch ? Recovered!.TailOffset : next?.Header?.PreviousEnd ?? slot.BytesUsed;
            slot.Check(end, slot.Header?.SegmentBytes ?? Recovered!.Log!.Options.SegmentBytes);
            _findings.AddRange(slot.Findings);
        }
    }

    private void CheckGroups(LogRecoveryResult recovered)
    {
        foreach (var group in recovered.Groups.Where(static group => group.Status == GroupCondition.Damaged))
        {
            _findings.Add(new LogFinding(null, null, group.Group.Value, "its replica is damaged"));
        }

        if (recovered.IsFramingLost)
        {
            _findings.Add(new LogFinding(null, null, null, "records are lost, and their groups are unknown"));
        }

        if (recovered.DamageCount > 0 && _findings.Count == 0)
        {
            _findings.Add(new LogFinding(null, null, null, $"recovery found {recovered.DamageCount} damaged places"));
        }
    }

    private bool IsForeign(SlotSurvey slot) =>
        slot.LogId != LogId || (slot.Header is { } header && header.Slot != slot.Slot);
}
