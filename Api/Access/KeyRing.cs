using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Primitives;

namespace TimeMachine.Api.Access;

/// <summary>Finds keys by their hashes, in the settings and among the keys that the cluster stores.</summary>
internal sealed partial class KeyRing
{
    private const string Scheme = "Bearer ";
    private readonly ImmutableArray<Entry> _settings;
    private readonly bool _isAnonymousAllowed;
    private readonly IKeySource _source;

    public KeyRing(ApiOptions options, IKeySource source)
    {
        // A key with several entries has the scopes of all of them.
        _settings = [.. options.AllKeys.GroupBy(key => key.Sha256, StringComparer.OrdinalIgnoreCase).Select(same =>
            new Entry(
                Convert.FromHexString(same.Key),
                new Caller(same.First().Name, Caller.ScopesOf(same.SelectMany(key => key.Scopes)))))];
        _isAnonymousAllowed = options.AllowAnonymous;
        _source = source;
    }

    public IEnumerable<Caller> OfSettings => _settings.Select(entry => entry.Caller);

    public async ValueTask<KeyMatch> FindAsync(StringValues authorization)
    {
        if (_isAnonymousAllowed && authorization.Count == 0)
        {
            return new KeyMatch(AccessOutcome.Granted, Caller.Anybody);
        }

        var match = await FindKeyAsync(authorization);
        return match.Caller is null && _isAnonymousAllowed && _settings.Length == 0
            ? new KeyMatch(AccessOutcome.Granted, Caller.Anybody)
            : match;
    }

    /// <summary>Returns the key or token of a header; null if it has none.</summary>
    public static string? BearerOf(StringValues authorization) =>
        authorization is [{ } header] && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
        && header.AsSpan(Scheme.Length).Trim() is { IsEmpty: false } text
            ? text.ToString()
            : null;

    public bool IsInSettings(string key) => FindInSettings(HashOf(key)) is not null;

    private static byte[] HashOf(string key) => SHA256.HashData(Encoding.UTF8.GetBytes(key));

    private async ValueTask<KeyMatch> FindKeyAsync(StringValues authorization)
    {
        if (BearerOf(authorization) is not { } key)
        {
            return new KeyMatch(AccessOutcome.NoKey, null);
        }

        var hash = HashOf(key);
        if (FindInSettings(hash) is { } known)
        {
            return new KeyMatch(AccessOutcome.Granted, known);
        }

        if (await _source.FindAsync(hash) is not { } keys)
        {
            return new KeyMatch(AccessOutcome.Unsure, null);
        }

        return FindStored(keys.Keys, hash) switch
        {
            null => new KeyMatch(AccessOutcome.UnknownKey, null),
            var found when found.ExpiresAtMs <= keys.NowMs => new KeyMatch(AccessOutcome.ExpiredKey, found),
            var found => new KeyMatch(AccessOutcome.Granted, found),
        };
    }

    private Caller? FindInSettings(byte[] hash)
    {
        Caller? found = null;
        // All entries are compared, so that the duration reveals nothing.
        foreach (var entry in _settings)
        {
            found = CryptographicOperations.FixedTimeEquals(hash, entry.Hash) ? entry.Caller : found;
        }

        return found;
    }

    /// <summary>Stored keys are random, so the duration of a lookup by hash reveals nothing useful.</summary>
    private static Caller? FindStored(ImmutableArray<StoredKey> keys, byte[] hash) =>
        keys.FirstOrDefault(key => key.Sha256.AsSpan().SequenceEqual(hash)) is { } found ? Caller.Of(found.Key) : null;

    public static (UInt128 Low, UInt128 High) KeyOf(ReadOnlySpan<byte> hash)
    {
        var halves = MemoryMarshal.Cast<byte, UInt128>(hash);
        return (halves[0], halves[1]);
    }

    private sealed record Entry(byte[] Hash, Caller Caller);
}
