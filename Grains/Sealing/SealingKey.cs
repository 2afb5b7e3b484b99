using System.Security.Cryptography;

namespace TimeMachine.Grains.Sealing;

/// <summary>One key for the credentials of routes.</summary>
/// <remarks>The nonce is derived from the plaintext and its context, so equal values of a route have equal ciphertexts,
/// and a repeated PUT changes nothing. Different plaintexts share a nonce only by chance (2^-96).</remarks>
internal sealed class SealingKey
{
    public const int KeyBytes = 32;

    /// <summary>The size of a sealed value's prefix: the format version, then the key id.</summary>
    public const int HeadBytes = 9;

    private const byte FormVersion = 1;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private readonly byte[] _cipherKey;
    private readonly byte[] _nonceKey;

    public SealingKey(byte[] key)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(key.Length, KeyBytes);
        _cipherKey = Derive(key, "route credentials: cipher"u8, KeyBytes);
        _nonceKey = Derive(key, "route credentials: nonce"u8, KeyBytes);
        Head = [FormVersion, .. Derive(key, "route credentials: id"u8, HeadBytes - 1)];
    }

    /// <summary>The prefix of every value that this key has sealed.</summary>
    public byte[] Head { get; }

    /// <summary><paramref name="context"/> identifies the value's owner. It is not needed for decryption.</summary>
    public byte[] Seal(ReadOnlySpan<byte> plain, ReadOnlySpan<byte> context)
    {
        byte[] hashed = [.. SHA256.HashData(context), .. plain];
        var nonce = HMACSHA256.HashData(_nonceKey, hashed).AsSpan(0, NonceBytes);
        var result = new byte[HeadBytes + NonceBytes + TagBytes + plain.Length];
        Head.CopyTo(result, 0);
        nonce.CopyTo(result.AsSpan(HeadBytes));
        var tag = result.AsSpan(HeadBytes + NonceBytes, TagBytes);
        using var cipher = new AesGcm(_cipherKey, TagBytes);
        cipher.Encrypt(nonce, plain, result.AsSpan(HeadBytes + NonceBytes + TagBytes), tag, Head);
        return result;
    }

    /// <summary>Decrypts a value that begins with <see cref="Head"/>; null if it was altered.</summary>
    public byte[]? Open(ReadOnlySpan<byte> value)
    {
        if (value.Length < HeadBytes + NonceBytes + TagBytes)
        {
            return null;
        }

        var plain = new byte[value.Length - HeadBytes - NonceBytes - TagBytes];
        using var cipher = new AesGcm(_cipherKey, TagBytes);
        try
        {
            cipher.Decrypt(
                value.Slice(HeadBytes, NonceBytes),
                value[(HeadBytes + NonceBytes + TagBytes)..],
                value.Slice(HeadBytes + NonceBytes, TagBytes),
                plain,
                Head);
            return plain;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private static byte[] Derive(byte[] key, ReadOnlySpan<byte> purpose, int byteCount)
    {
        var derived = new byte[byteCount];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key, derived, salt: [], purpose);
        return derived;
    }
}
