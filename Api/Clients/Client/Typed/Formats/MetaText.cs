using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace TimeMachine.Client;

/// <summary>Keeps the JSON of a job within the cluster's limit.</summary>
internal static partial class MetaText
{
    public const int BytesMax = 256 * 1024;

    /// <summary>The length of <c>\u0041</c>, which may stand for a single byte.</summary>
    private const int EscapeBytes = 6;
    private const int DepthDefault = 64;

    [GeneratedRegex(@"\\(u[0-9a-fA-F]{4}|.)")]
    private static partial Regex Escape { get; }

    /// <summary>Returns what the serializer writes, but stops as soon as <see cref="Fit"/> would refuse it.</summary>
    /// <exception cref="ArgumentException">The job is too large.</exception>
    public static string Serialize<T>(T job, JsonTypeInfo<T> contract)
    {
        var options = contract.Options;
        var buffer = new LimitedBuffer();
        using var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions
        {
            Encoder = options.Encoder,
            Indented = options.WriteIndented,
            IndentCharacter = options.IndentCharacter,
            IndentSize = options.IndentSize,
            NewLine = options.NewLine,
            MaxDepth = options.MaxDepth == 0 ? DepthDefault : options.MaxDepth,
        });
        JsonSerializer.Serialize(writer, job, contract);
        return Encoding.UTF8.GetString(buffer.Written);
    }

    /// <inheritdoc cref="TryFit" path="/summary"/>
    /// <exception cref="ArgumentException">The job is too large.</exception>
    public static string Fit(string json) => TryFit(json) ?? throw TooLarge();

    /// <summary>Removes the escapes that JSON does not need, if the job is too large with them. A smaller job keeps
    /// them, because the cluster recognizes a repeated job by its bytes, whichever release has written them.</summary>
    /// <returns>Null if the job is still too large.</returns>
    public static string? TryFit(string json)
    {
        if (Encoding.UTF8.GetByteCount(json) <= BytesMax)
        {
            return json;
        }

        var shorter = Escape.Replace(json, static escape => Shorten(escape.Value));
        return Encoding.UTF8.GetByteCount(shorter) <= BytesMax ? shorter : null;
    }

    private static string Shorten(string escape) => escape.Length < EscapeBytes
        ? escape
        : (char)int.Parse(escape.AsSpan(2), NumberStyles.HexNumber, CultureInfo.InvariantCulture) switch
        {
            < ' ' => escape,
            '"' => "\\\"",
            '\\' => @"\\",
            var letter => letter.ToString(),
        };

    private static ArgumentException TooLarge() => new(
        "The job is larger than 256 KiB as JSON. A sequence counts with all its items, and a shared object once for "
        + "each reference to it. Store the data elsewhere, and give the job its id.");

    private sealed class LimitedBuffer : IBufferWriter<byte>
    {
        /// <summary>The writer reserves up to three bytes for each character of an escaped text.</summary>
        private const int ReservedBytesMax = 4 * EscapeBytes * BytesMax;

        private readonly ArrayBufferWriter<byte> _bytes = new();

        /// <summary>A lower bound of the length without escapes.</summary>
        private int _shortBytes;

        public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

        public void Advance(int count)
        {
            _bytes.Advance(count);
            _shortBytes += count - ((EscapeBytes - 1) * Written[^count..].Count(@"\u"u8));
        }

        public Memory<byte> GetMemory(int sizeHint) =>
            _shortBytes > BytesMax || Written.Length > EscapeBytes * BytesMax || sizeHint > ReservedBytesMax
                ? throw TooLarge()
                : _bytes.GetMemory(sizeHint);

        public Span<byte> GetSpan(int sizeHint) => GetMemory(sizeHint).Span;
    }
}
