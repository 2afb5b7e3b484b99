using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace TimeMachine.Grains.Backups;

/// <summary>Writes a backup: a JSON object a line. The last one has the SHA-256 of all lines before it.</summary>
internal sealed class BackupWriter(Stream output)
{
    /// <summary>The version of the file's form.</summary>
    public const int Format = 1;

    /// <summary>The optional field that protects <c>ended_at</c>. The other fields of the last line follow from the
    /// pages.</summary>
    public const string EndChecksum = "end_sha256";

    private static readonly JsonWriterOptions Json = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    public static string EndChecksumOf(string endedAt, string sha256) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(endedAt + sha256)));

    /// <summary>Writes a line.</summary>
    public async Task WriteAsync(JsonObject line)
    {
        var bytes = LineOf(line);
        _hash.AppendData(bytes);
        await output.WriteAsync(bytes);
    }

    /// <summary>Writes the last line.</summary>
    public async Task EndAsync(JsonObject summary)
    {
        var sha256 = Convert.ToHexStringLower(_hash.GetHashAndReset());
        (summary["sha256"], summary[EndChecksum]) = (sha256, EndChecksumOf((string)summary["ended_at"]!, sha256));
        await output.WriteAsync(LineOf(summary));
        await output.FlushAsync();
        _hash.Dispose();
    }

    private static byte[] LineOf(JsonObject line)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes, Json))
        {
            line.WriteTo(writer);
        }

        return [.. bytes.WrittenSpan, (byte)'\n'];
    }
}
