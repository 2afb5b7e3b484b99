using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using TimeMachine.Api.Endpoints.Applications;
using TimeMachine.Api.Endpoints.Bulk;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Endpoints.Schedules;
using TimeMachine.Api.Endpoints.Workers;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints;

/// <summary>Deserializes request bodies, and translates the serializer's exceptions into errors that name the field.
/// </summary>
/// <remarks>The serializer's own messages name .NET types, and may quote credentials from the body.</remarks>
internal static class StrictJson
{
    /// <summary>More JSON tokens than the longest valid list has.</summary>
    private const int ListTokensMax = 20_480;

    /// <summary>More fields than any type has, so an unknown or repeated one is among the first so many.</summary>
    private const int NamesMax = 1_024;

    /// <summary>Removes a byte order mark, as RFC 8259 allows. Editors on Windows write one.</summary>
    public static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> body) =>
        body is [0xEF, 0xBB, 0xBF, .. var rest] ? rest : body;

    /// <summary>Returns the refusal of a body that is not UTF-8, or null.</summary>
    public static ErrorReply? CheckEncoding(ReadOnlySpan<byte> body) =>
        body is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [not 0, 0, not 0, 0, ..] or [0, not 0, 0, not 0, ..]
            ? InvalidField.Because("body", "must be valid UTF-8, but is UTF-16")
            : Utf8.IsValid(body) ? null : InvalidField.Because("body", "must be valid UTF-8");

    /// <summary>Returns the documented fields of a type.</summary>
    public static IEnumerable<JsonPropertyInfo> FieldsOf(Type type) => ApiJson.Strict.GetTypeInfo(type).Properties
        .Where(field => field.AttributeProvider?.IsDefined(typeof(BrowsableAttribute), inherit: false) == false);

    /// <summary>Reads one JSON object. Returns null and a refusal if it does not fit the type.</summary>
    public static object? Read(ReadOnlySpan<byte> json, Type type, out ErrorReply? refusal)
    {
        json = WithoutMark(json);
        refusal = CheckEncoding(json)
            ?? (type == typeof(JobSpecRequest)
                ? JsonLengths.CheckJob(json)
                : CheckLists(json, type) ?? JsonLengths.CheckTokens(json));
        if (refusal is not null)
        {
            return null;
        }

        try
        {
            var value = JsonSerializer.Deserialize(json, ApiJson.Strict.GetTypeInfo(type));
            if (value is IHasMeta owner)
            {
                owner.Meta = owner.Meta.CopyFrom(json);
            }

            (value as IHasRawValues)?.CopyRawValues(json);
            refusal = value is null ? NoObject(type) : null;
            return value;
        }
        catch (JsonException error)
        {
            refusal = error.InnerException is JsonException ? Malformed(json, error) : Explain(json, type, error);
            return null;
        }
    }

    /// <summary>Reports the position of a syntax error, without quoting the body.</summary>
    public static ErrorReply Malformed(ReadOnlySpan<byte> json, JsonException error) => InvalidField.Because(
        "body",
        json.IsEmpty ? "is empty, and must be JSON" : string.Create(
            CultureInfo.InvariantCulture,
            $"is not valid JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}"));

    /// <summary>The serializer would create all entries of a list before they are counted, and the body's budget does
    /// not cover that memory. A meta is not a list, and a job has none. Syntax errors are left to the serializer.
    /// </summary>
    private static ErrorReply? CheckLists(ReadOnlySpan<byte> json, Type type)
    {
        var tokensMax = type == typeof(ApplicationRequest) ? ApplicationRequest.ListTokensMax : ListTokensMax;
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = StrictOptions.DepthMax });
        try
        {
            var tokens = 0;
            while (tokens <= tokensMax && reader.Read())
            {
                tokens = reader.CurrentDepth > 1 ? tokens + 1 : 0;
                if (reader.TokenType == JsonTokenType.PropertyName && HasRawValue(reader))
                {
                    reader.Skip();
                }
            }

            return tokens > tokensMax ? InvalidField.Because("body", "has a list with too many entries") : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns whether the present property is a meta, a progress, or a part of a declaration.</summary>
    private static bool HasRawValue(in Utf8JsonReader reader) => reader.CurrentDepth switch
    {
        1 => reader.ValueSpan.SequenceEqual("meta"u8),
        3 => reader.ValueSpan.SequenceEqual("progress"u8) || reader.ValueSpan.SequenceEqual("value"u8)
            || reader.ValueSpan.SequenceEqual("fields"u8) || reader.ValueSpan.SequenceEqual("defaults"u8)
            || reader.ValueSpan.SequenceEqual("meta"u8),
        _ => false,
    };

    private static ErrorReply Explain(ReadOnlySpan<byte> json, Type type, JsonException error)
    {
        var fields = ApiJson.Strict.GetTypeInfo(type).Properties;
        var names = NamesIn(json);
        var path = error.Path?.Split('.', '[') ?? [];
        if (path is [_, var name, ..] && fields.FirstOrDefault(field => field.Name == name) is { } failed)
        {
            return names.Count(other => other == name) > 1
                ? Refusals.Repeated(name)
                : ExplainField(json, path, failed.PropertyType, error as FieldException);
        }

        var known = fields.Select(field => field.Name).ToList();
        var documented = string.Join(", ", FieldsOf(type).Select(field => field.Name));
        return names.Where(other => other is null || !known.Contains(other)).ToList() switch
        {
            [] => NoObject(type),
            [null, ..] => InvalidField.Because("body", TextConverter.HalfPair),
            [var unknown, ..] =>
                Refusals.UnknownName(unknown, $"is not a field of {SubjectOf(type)}", documented),
        };
    }

    /// <param name="json">The object.</param>
    /// <param name="path">The parts of the error's path: "$", the field's name, and what lies within the field.</param>
    /// <param name="type">The type of the field.</param>
    /// <param name="error">The refusal of a converter, if there is one.</param>
    private static ErrorReply ExplainField(ReadOnlySpan<byte> json, string[] path, Type type, FieldException? error)
    {
        var name = path[1];
        if (type == typeof(FilterSpecRequest))
        {
            return ExplainObject(json, name, type);
        }

        if (IsPart(type))
        {
            var refusal = ExplainObject(json, name, type);
            return refusal.Details["field"] == name ? refusal : Within(name, refusal);
        }

        if (ExplainEntry(json, path, type) is { } ofEntry)
        {
            return ofEntry;
        }

        // If an entry of a list has the wrong type, the type of the whole list is the better hint.
        var own = error?.Describe(name);
        return own is not null && (path.Length == 2 || own.Details["reason"] == TextConverter.HalfPair)
            ? own
            : InvalidField.Because(name, ExpectedOf(type));
    }

    private static bool IsPart(Type type) =>
        type == typeof(LaneSpecRequest) || type == typeof(HoursSpecRequest) || type == typeof(AlertSpecRequest);

    /// <summary>Names the field of an inner object by its path.</summary>
    private static ErrorReply Within(string outer, ErrorReply refusal) => InvalidField.Because(
        $"{outer}.{refusal.Details["field"]}", refusal.Details["reason"], refusal.Details.GetValueOrDefault("limit"));

    /// <summary>Explains why an object in a list was refused; null if the error is somewhere else.</summary>
    private static ErrorReply? ExplainEntry(ReadOnlySpan<byte> json, string[] path, Type list)
    {
        if (path is not [_, var name, [.. var digits, ']'], ..]
            || !int.TryParse(digits, CultureInfo.InvariantCulture, out var index)
            || list.GenericTypeArguments is not [var entry]
            || !entry.IsDefined(typeof(DisplayNameAttribute)))
        {
            return null;
        }

        var reader = ReaderAt(json, name);
        for (var skipped = 0; reader.Read() && skipped < index; skipped++)
        {
            reader.Skip();
        }

        return RefusalOfObject(json, reader, entry) is { } refusal ? Within($"{name}[{digits}]", refusal) : null;
    }

    /// <summary>Explains why a field that holds an object was refused.</summary>
    private static ErrorReply ExplainObject(ReadOnlySpan<byte> json, string name, Type type) =>
        RefusalOfObject(json, ReaderAt(json, name), type) ?? InvalidField.Because(name, "must be an object");

    /// <summary>Returns a reader at the first token of a field's value.</summary>
    private static Utf8JsonReader ReaderAt(ReadOnlySpan<byte> json, string name)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = StrictOptions.DepthMax });
        reader.Read();
        while (reader.Read() && !reader.ValueTextEquals(name))
        {
            reader.Skip();
        }

        reader.Read();
        return reader;
    }

    /// <summary>Returns why the object at a reader does not fit a type; null if there is no object.</summary>
    private static ErrorReply? RefusalOfObject(ReadOnlySpan<byte> json, in Utf8JsonReader reader, Type type)
    {
        ErrorReply? refusal = null;
        if (reader.TokenType == JsonTokenType.StartObject)
        {
            Read(json[(int)reader.TokenStartIndex..], type, out refusal);
        }

        return refusal;
    }

    /// <summary>Lists the field names of an object, up to a syntax error. A name that is not valid Unicode is null.
    /// </summary>
    private static List<string?> NamesIn(ReadOnlySpan<byte> json)
    {
        var names = new List<string?>();
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = StrictOptions.DepthMax });
        try
        {
            reader.Read();
            while (names.Count < NamesMax && reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                names.Add(MetaRules.HasHalfPair(reader.ValueSpan) ? null : reader.GetString());
                reader.Skip();
            }

            return names;
        }
        catch (JsonException)
        {
            return names;
        }
    }

    private static string ExpectedOf(Type type) =>
        type == typeof(bool?) ? "must be true or false"
        : type == typeof(byte[]) ? "must be a string in base64"
        : type == typeof(List<string>) ? "must be an array of strings"
        : type == typeof(List<RouteHeaderRequest>) ? RouteHeaderRequest.Expected
        : type == typeof(List<OpeningRangeSpecRequest>) ? OpeningRangeSpecRequest.Expected
        : type == typeof(List<SettlementRequest>) ? SettlementRequest.Expected
        : type == typeof(List<ProgressRequest>) ? ProgressRequest.Expected
        : "has a value of the wrong type";

    private static ErrorReply NoObject(Type type) =>
        InvalidField.Because("body", $"must be a JSON object: {SubjectOf(type)}");

    private static string SubjectOf(Type type) => type.GetCustomAttribute<DisplayNameAttribute>()!.DisplayName;
}
