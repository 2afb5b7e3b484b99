using System.Text;

namespace TimeMachine.Client;

/// <summary>Checks a handler's progress, because a node would refuse the whole request that carries an invalid one.
/// </summary>
internal static class ProgressText
{
    private const int BytesMax = 1_024;
    private const int DepthMax = 64;
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    /// <returns>The value without the white space around it.</returns>
    public static string Check(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        var value = json.Trim();
        if (value == "null" || Encoding.UTF8.GetByteCount(value) > BytesMax)
        {
            throw new ArgumentException("A progress must not be null, or longer than 1,024 bytes.", nameof(json));
        }

        try
        {
            ReadAll(value);
            return value;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or EncoderFallbackException)
        {
            throw new ArgumentException($"A progress must be JSON. {error.Message}", nameof(json), error);
        }
    }

    private static void ReadAll(string json)
    {
        var reader = new Utf8JsonReader(StrictUtf8.GetBytes(json), new JsonReaderOptions { MaxDepth = DepthMax });
        while (reader.Read())
        {
            if (reader.ValueIsEscaped)
            {
                // Only this call finds half a surrogate pair.
                _ = reader.GetString();
            }
        }
    }
}
