using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace TimeMachine.Api.Access.Tokens;

/// <summary>Remembers tokens by their hashes, so that a signature is not verified for each request.</summary>
internal sealed class VerifiedTokens
{
    /// <summary>At this size, all tokens are forgotten, and are verified again.</summary>
    private const int BytesMax = 2 << 20;

    private const int EntryBytes = 512;
    private const int ScopeBytes = 16;
    private readonly ConcurrentDictionary<(UInt128 Low, UInt128 High), Caller> _callers = new();
    private int _bytes;

    public Caller? Find((UInt128 Low, UInt128 High) hash) => _callers.GetValueOrDefault(hash);

    public void Add(string token, Caller caller)
    {
        if (Interlocked.Add(ref _bytes, EntryBytes + (caller.Scopes.Length * ScopeBytes)) > BytesMax)
        {
            Volatile.Write(ref _bytes, 0);
            _callers.Clear();
        }

        _callers[HashOf(token)] = caller;
    }

    public static (UInt128 Low, UInt128 High) HashOf(string token) =>
        KeyRing.KeyOf(SHA256.HashData(MemoryMarshal.AsBytes(token.AsSpan())));
}
