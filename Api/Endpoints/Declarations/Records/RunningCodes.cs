using System.Globalization;
using System.Security.Cryptography;
using TimeMachine.Api.Hosting;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Keeps the record's list of the versions that run, on behalf of one instance.</summary>
/// <remarks>While all instances have the same code, nothing is written. Otherwise each version increases its heartbeat
/// counter. A version has ended when its instances have stopped, a local node has seen their processes end, or its
/// counter has not changed for 90 s. The list of workers cannot show that: it lacks the instances without workers, and
/// a node forgets it at a restart.</remarks>
internal sealed class RunningCodes
{
    /// <summary>An instance beyond this limit is not listed. It lists its version again if all others leave.</summary>
    private const int InstancesMax = 100;

    private const long BeatPauseMs = 20_000;
    private const long SilenceMsMax = 90_000;
    private const string LockPrefix = "lock-";

    private readonly Instance _instance;
    private readonly ProcessEnded? _hasEnded;
    private readonly RunningInstance _self;

    public RunningCodes(Instance instance, ProcessEnded? hasEnded)
    {
        var fields = instance.Wanted.SelectMany(static one => one.Named.Concat(one.OwnDefaults).Select(field => (
                Name: $"{one.Key.Path} {field} {one.Patch.ContainsKey(field)}",
                Hash: one.Relative.Contains(field) ? WantedState.AnyValue : one.HashOf(field))))
            .OrderBy(static field => field.Name, StringComparer.Ordinal).ToList();
        Own = new(
            Id: RecordHash.Of(string.Concat(fields)),
            Shape: RecordHash.Of(string.Concat(fields.Select(static field => field.Name))),
            Keys: [.. instance.Wanted.Select(static one => one.Key.Hash)]);
        _instance = instance;
        _hasEnded = hasEnded;
        _self = new(instance.Id, instance.Lock is { } number ? $"{LockPrefix}{number}" : "", Process: 0);
    }

    /// <summary>The instance's declarations.</summary>
    public RunningCode Own { get; }

    /// <summary>Returns the value for <see cref="RecordEntry.By"/>. The code's id does not depend on credentials, so
    /// only the instance says whose credentials are in force.</summary>
    public string SignatureFor(WantedState wanted) => wanted.HasCredentials ? _self.Id : Own.Id;

    public bool IsOwnSignature(DeclarationRecord record, string? by) =>
        by == Own.Id || by == _self.Id || OwnIn(record)?.Instances.Exists(one => one.Id == by) == true;

    /// <summary>Returns whether code that has started later declares the same thing, and so decides its fields.
    /// </summary>
    public bool IsOutranked(DeclarationRecord record, DeclaredKey key) =>
        record.Codes.SkipWhile(code => code.Id != Own.Id).Skip(1).Any(code => code.Keys.Contains(key.Hash));

    public bool IsOnlyOneToDeclare(DeclarationRecord record, DeclaredKey key) =>
        !record.Codes.Exists(code => code.Id != Own.Id && code.Keys.Contains(key.Hash));

    /// <summary>Lists a starting instance. Its version gets the highest rank.</summary>
    public void Join(DeclarationRecord record)
    {
        Roles.Note(record, _instance, Own.Keys);
        if (_instance.FoundDirectoryFree && OwnIn(record)?.Instances.Contains(_self) != true)
        {
            // An instance of 0.5.0 is listed without its lock file. If one still ran, it would have had the directory.
            record.Codes.ForEach(static code => code.Instances.RemoveAll(static one => one.Process != 0));
        }

        var own = Enlist(record);
        own.Beat++;
        own.Build = _instance.Build;
        record.LastStart = new(Own.Keys) { Build = _instance.Build };
        record.Codes.Remove(own);
        record.Codes.Add(own);
        DropEnded(record);

        // The start may fail, and the next one must still know which jobs no code has wanted.
        foreach (var key in record.Keys.Where(key => !key.IsRoute && !record.IsDeclaredByRunningCode(key)))
        {
            if (record.Find(key) is { State: EntryState.Declared } entry)
            {
                entry.UnwantedSince ??= _instance.OwnNodeSinceMs;
            }
        }
    }

    /// <summary>Shows that the instance still runs, and removes the codes that do not.</summary>
    public void Renew(DeclarationRecord record, Sightings seen)
    {
        Roles.Note(record, _instance, Own.Keys);
        var own = Enlist(record);
        DropEnded(record);
        record.Codes.RemoveAll(code => code.Id != own.Id && seen.SilentMsOf(code) >= SilenceMsMax);
        if (record.Codes.Count > 1 && seen.SilentMsOf(own) >= BeatPauseMs)
        {
            own.Beat++;
        }
    }

    public void Leave(DeclarationRecord record)
    {
        record.Codes.ForEach(code => code.Instances.RemoveAll(one => one.Id == _self.Id));
        DropEnded(record);
    }

    private RunningCode? OwnIn(DeclarationRecord record) => record.Codes.Find(code => code.Id == Own.Id);

    /// <summary>A version that was removed by mistake returns with the lowest rank, so two versions never alternate.
    /// </summary>
    private RunningCode Enlist(DeclarationRecord record)
    {
        if (OwnIn(record) is not { } own)
        {
            // With its previous counter, a version that returns would still look silent.
            var beat = RandomNumberGenerator.GetInt32(int.MaxValue);
            own = Own with { Build = _instance.Build, Beat = beat, Instances = [] };
            record.Codes.Insert(0, own);
        }

        own.Instances.RemoveAll(one => one.Id == _self.Id && one != _self);
        if (!own.Instances.Contains(_self) && own.Instances.Count < InstancesMax)
        {
            own.Instances.Add(_self);
        }

        return own;
    }

    private void DropEnded(DeclarationRecord record)
    {
        record.Codes.ForEach(code => code.Instances.RemoveAll(one => one != _self && HasEnded(one)));
        record.Codes.RemoveAll(static code => code.Instances.Count == 0);
    }

    private bool HasEnded(RunningInstance other) =>
        other.Machine.StartsWith(LockPrefix, StringComparison.Ordinal)
        && ulong.TryParse(other.Machine.AsSpan(LockPrefix.Length), CultureInfo.InvariantCulture, out var number)
        && _hasEnded?.Invoke(number) == true;
}
