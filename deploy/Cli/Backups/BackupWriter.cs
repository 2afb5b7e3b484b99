using System.Security.Cryptography;
using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Writes a backup: a JSON object a line. The last one has the SHA-256 of all lines before it.</summary>
internal sealed class BackupWriter(Stream output)
{
    /// <summary>The version of the file's form.</summary>
    public const int Format = 1;

    private static readonly JsonSerializerOptions Json = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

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
        summary["sha256"] = Convert.ToHexStringLower(_hash.GetHashAndReset());
        await output.WriteAsync(LineOf(summary));
        await output.FlushAsync();
        _hash.Dispose();
    }

    private static byte[] LineOf(JsonObject line) => [.. JsonSerializer.SerializeToUtf8Bytes(line, Json), (byte)'\n'];
}
