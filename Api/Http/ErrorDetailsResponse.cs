using System.Globalization;

namespace TimeMachine.Api.Http;

/// <summary>More about the error, such as the field and its limit, or the current version.</summary>
internal readonly struct ErrorDetailsResponse(IReadOnlyDictionary<string, string> details)
{
    /// <summary>The current version of the job or route.</summary>
    /// <example>65536</example>
    public long? Version => NumberOf("version");

    /// <summary>After a create: when the existing job was created, in milliseconds since 1970.</summary>
    public long? CreatedAt => NumberOf("created_at");

    /// <summary>After a create: true if the existing job has the content of the request.</summary>
    public bool? SameContent => details.TryGetValue("same_content", out var text) ? text == "true" : null;

    /// <summary>After a delete of a route: its number of unfinished jobs.</summary>
    /// <example>2</example>
    public long? Unfinished => NumberOf("unfinished");

    /// <summary>All other details are strings.</summary>
    [JsonExtensionData]
    public Dictionary<string, object> Others => details
        .Where(detail => detail.Key is not ("version" or "created_at" or "same_content" or "unfinished"))
        .ToDictionary(detail => detail.Key, object (detail) => detail.Value);

    private long? NumberOf(string name) =>
        long.TryParse(details.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number) ? number : null;
}
