using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>The fields that a declared route and a declared schedule have in common.</summary>
internal abstract class DeclarationRequest
{
    /// <summary>The id.</summary>
    [Required, Name]
    public string? Id { get; set; }

    /// <summary>An object with the fields that each start sets, as in a PUT. A field that a later version leaves out
    /// returns to its default, unless an operator has changed it.</summary>
    [Required]
    public RawJson Fields { get; set; }

    internal virtual void CopyRawValues(ReadOnlySpan<byte> body) => Fields = Fields.CopyFrom(body);

    /// <summary>Converts the declaration, and returns why it is invalid, or null.</summary>
    internal abstract ErrorReply? Check(out WantedState? wanted);

    /// <summary>Checks the names and types of some fields. The grains check their values.</summary>
    private protected static ErrorReply? Read(DeclaredKey key, RawJson json, out JsonFields fields)
    {
        var type = key.IsRoute ? typeof(Routes.RoutePatchRequest) : typeof(Schedules.SchedulePatchRequest);
        fields = StrictJson.Read(json.Bytes.Span, type, out var refusal) is null ? [] : JsonFields.Parse(json.Bytes);
        var settable = FieldRules.SettableOf(key);
        if (fields.Keys.Except(settable).FirstOrDefault() is { } unknown)
        {
            refusal = Refusals.UnknownName(unknown, "cannot be declared", string.Join(", ", settable));
        }

        return refusal is null ? null : refusal with { Message = $"The {key.Name} is invalid. {refusal.Message}" };
    }
}
