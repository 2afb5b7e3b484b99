using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography;

namespace TimeMachine.Client;

/// <summary>Lists this instance in the record, and finds out which other versions of the code still run.</summary>
/// <remarks>While all instances have the same code, none writes anything. Otherwise each code raises its beat. A code
/// is gone when its instances have left, their processes have ended, or its beat has stood still. Only the time between
/// successful reads counts, so neither wrong clocks nor an outage make a running code look gone.</remarks>
internal sealed class Presence
{
    /// <summary>An instance beyond this limit is not listed. It lists its version again if all others leave.</summary>
    private const int InstancesMax = 100;

    private static readonly TimeSpan BeatPause = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(90);

    /// <summary>Instances of one build that differ for longer than this are roles, and not a deployment.</summary>
    private static readonly TimeSpan OverlapMax = TimeSpan.FromMinutes(10);

    private static readonly string Machine = JsonFields.HashOf(ReadMachine() ?? Guid.NewGuid().ToString());
    private static readonly string? Build = Assembly.GetEntryAssembly()?.ManifestModule.ModuleVersionId.ToString("N");

    /// <summary>Each application with an exclusive group declares this route.</summary>
    private static readonly string LocksKey = DeclaredKey.OfRoute(ClusterLock.Home).Hash;

    private readonly RunningInstance _self = new(Guid.NewGuid().ToString("N")[..16], Machine, Environment.ProcessId);
    private readonly Dictionary<string, Sighting> _seen = [];
    private readonly RunningCode _code;
    private readonly bool _hasChosenName;

    /// <param name="wanted">The declarations of this instance.</param>
    /// <param name="hasChosenName">Whether the user has said which instances are one application.</param>
    public Presence(IReadOnlyList<WantedState> wanted, bool hasChosenName)
    {
        var fields = wanted.SelectMany(static one => one.Named.Concat(one.OwnDefaults).Select(field =>
            (Name: $"{one.Key.Path} {field} {one.Patch.ContainsKey(field)}", Hash: one.HashOf(field))))
            .OrderBy(static field => field.Name, StringComparer.Ordinal).ToList();
        _code = new(
            Id: JsonFields.HashOf(string.Concat(fields)),
            Shape: JsonFields.HashOf(string.Concat(fields.Select(static field => field.Name))),
            Keys: [.. wanted.Select(static one => one.Key.Hash)]);
        _hasChosenName = hasChosenName;
    }

    /// <summary>The instances that a test server knows to have ended.</summary>
    public HashSet<string> Ended { get; } = [];

    public string InstanceId => _self.Id;

    /// <summary>Returns the value for <see cref="RecordEntry.By"/>. The code's id does not depend on credentials, so
    /// only the instance says whose credentials are in force.</summary>
    public string SignatureFor(WantedState wanted) => wanted.HasCredentials ? _self.Id : _code.Id;

    public bool IsOwnSignature(DeclarationRecord record, string? by) =>
        by == _code.Id || by == _self.Id || OwnIn(record)?.Instances.Exists(one => one.Id == by) == true;

    /// <summary>Returns whether this instance declares nothing, although its build has. It may then be a role, such as
    /// the web server beside a worker, unless the user or a test server has said that it is the successor.</summary>
    public bool MayBeIdleRole(DeclarationRecord record) =>
        _code.Keys.Count == 0 && record.Build == Build && !_hasChosenName && Ended.Count == 0;

    /// <summary>Returns whether code that has started later declares the same thing, and so decides its fields.
    /// </summary>
    public bool IsOutranked(DeclarationRecord record, DeclaredKey key) =>
        Later(record).Any(code => code.Keys.Contains(key.Hash));

    public bool IsOnlyOneToDeclare(DeclarationRecord record, DeclaredKey key) =>
        !record.Codes.Exists(code => code.Id != _code.Id && code.Keys.Contains(key.Hash));

    /// <summary>Lists a starting instance. Its code outranks all others.</summary>
    public void Join(DeclarationRecord record)
    {
        var own = Enlist(record);
        own.Beat++;
        own.Build = Build;
        record.Build = _code.Keys.Count > 0 ? Build : record.Build;
        record.Codes.Remove(own);
        record.Codes.Add(own);
        record.IsShared &= !_hasChosenName;
        DropEnded(record);
    }

    /// <summary>Notes a successful read, and the pause before it.</summary>
    public void Observe(DeclarationRecord record, TimeSpan pause)
    {
        foreach (var id in _seen.Keys.Except(record.Codes.Select(static code => code.Id)).ToList())
        {
            _seen.Remove(id);
        }

        foreach (var code in record.Codes)
        {
            _seen[code.Id] = _seen.TryGetValue(code.Id, out var last)
                ? new(code.Beat, last.Beat == code.Beat ? last.Silence + pause : TimeSpan.Zero, last.Overlap + pause)
                : new(code.Beat, TimeSpan.Zero, TimeSpan.Zero);
        }
    }

    /// <summary>Shows that this instance still runs, and removes the codes that do not.</summary>
    public void Renew(DeclarationRecord record)
    {
        var own = Enlist(record);
        DropEnded(record);
        record.Codes.RemoveAll(code => code.Id != own.Id && SilenceOf(code) >= SilenceMax);
        if (record.Codes.Count > 1 && SilenceOf(own) >= BeatPause)
        {
            own.Beat++;
        }

        DetectRoles(record);
    }

    public void Leave(DeclarationRecord record)
    {
        if (OwnIn(record) is { } own)
        {
            DetectRoles(record);
            own.Instances.Remove(_self);
            DropEnded(record);
        }
    }

    /// <summary>Machines can have the same name, and containers of one machine do not see each other's processes.
    /// </summary>
    /// <returns>Null if nothing identifies the processes that this one can see.</returns>
    private static string? ReadMachine()
    {
        try
        {
            return OperatingSystem.IsLinux() && new FileInfo("/proc/self/ns/pid").LinkTarget is { } processes
                ? Environment.MachineName + processes + File.ReadAllText("/proc/sys/kernel/random/boot_id")
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool HasProcess(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private RunningCode? OwnIn(DeclarationRecord record) => record.Codes.Find(code => code.Id == _code.Id);

    private IEnumerable<RunningCode> Later(DeclarationRecord record) =>
        record.Codes.SkipWhile(code => code.Id != _code.Id).Skip(1);

    /// <summary>A code that was wrongly taken for gone returns with the lowest rank, so two codes never take turns.
    /// </summary>
    private RunningCode Enlist(DeclarationRecord record)
    {
        if (OwnIn(record) is not { } own)
        {
            // With the beat that the others have last seen, a code that returns would still look silent.
            var beat = RandomNumberGenerator.GetInt32(int.MaxValue);
            own = _code with { Build = Build, Beat = beat, Instances = [] };
            record.Codes.Insert(0, own);
        }

        if (!own.Instances.Contains(_self) && own.Instances.Count < InstancesMax)
        {
            own.Instances.Add(_self);
        }

        return own;
    }

    private void DropEnded(DeclarationRecord record)
    {
        foreach (var code in record.Codes)
        {
            code.Instances.RemoveAll(one => Ended.Contains(one.Id)
                || (one.Machine == Machine && one.Process != _self.Process && !HasProcess(one.Process)));
        }

        record.Codes.RemoveAll(static code => code.Instances.Count == 0);
    }

    private TimeSpan SilenceOf(RunningCode code) =>
        _seen.TryGetValue(code.Id, out var last) && last.Beat == code.Beat ? last.Silence : TimeSpan.Zero;

    /// <summary>A code that has started after this running one has certainly run beside it.</summary>
    private void DetectRoles(DeclarationRecord record) =>
        record.IsShared = !_hasChosenName && (record.IsShared || Later(record).Any(IsOtherProgram));

    private bool IsOtherProgram(RunningCode other)
    {
        var isSameBuild = other.Build == Build;
        var isUnrelated = !other.Keys.Any(key => key != LocksKey && _code.Keys.Contains(key));
        var isLasting = _seen.TryGetValue(other.Id, out var seen) && seen.Overlap >= OverlapMax;

        // Another build without declarations is the version before the first one, or after the last one.
        var doBothDeclare = other.Keys.Count > 0 && _code.Keys.Count > 0;
        return other.Shape != _code.Shape
            && (isSameBuild ? isUnrelated || isLasting : isUnrelated && isLasting && doBothDeclare);
    }

    private sealed record Sighting(long Beat, TimeSpan Silence, TimeSpan Overlap);
}
