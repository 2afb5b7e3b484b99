using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using TimeMachine.Grains.Delivery.Http;

namespace TimeMachine.Grains.Delivery;

/// <summary>Signs requests as Standard Webhooks 1.0.0 requires: HMAC-SHA256 over <c>id.timestamp.body</c>, one
/// signature per active secret.</summary>
public static class WebhookSignature
{
    private const string Version = "v1,";

    /// <summary>Returns the value of the header <c>webhook-signature</c>.</summary>
    /// <param name="secrets">The route's active secrets: one, or two during a rotation.</param>
    /// <param name="id">The value of <c>webhook-id</c>.</param>
    /// <param name="seconds">The value of <c>webhook-timestamp</c>, in seconds since 1970.</param>
    /// <param name="body">The exact bytes of the body.</param>
    public static string Of(
        IReadOnlyList<ReadOnlyMemory<byte>> secrets, string id, long seconds, ReadOnlySpan<byte> body)
    {
        ArgumentNullException.ThrowIfNull(secrets);
        var invariant = CultureInfo.InvariantCulture;
        var head = Encoding.UTF8.GetBytes(string.Create(invariant, $"{id}.{seconds}."));
        var signed = SendBuffers.Rent(head.Length + body.Length);
        head.CopyTo(signed, 0);
        body.CopyTo(signed.AsSpan(head.Length));
        var signatures = new string[secrets.Count];
        for (var i = 0; i < secrets.Count; i++)
        {
            signatures[i] = SignatureOf(secrets[i].Span, signed.AsSpan(0, head.Length + body.Length));
        }

        SendBuffers.Return(signed);
        return secrets.Count == 1 ? signatures[0] : string.Join(' ', signatures);
    }

    private static string SignatureOf(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> signed)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(secret, signed, hash);
        return Version + Convert.ToBase64String(hash);
    }
}
