using System.Globalization;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Http;

/// <summary>Checks a query against a handler's parameters before the framework binds them. The framework would ignore
/// unknown parameters and bad escapes, and refuse a bad value without naming it.</summary>
internal static class QueryChecks
{
    /// <summary>Refuses unknown and repeated parameters, and bad escapes.</summary>
    public static ErrorReply? CheckNames(string? query, QueryParameter[] known)
    {
        if (string.IsNullOrEmpty(query))
        {
            return null;
        }

        var seen = new HashSet<string>();
        foreach (var pair in query[1..].Replace('+', ' ').Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (RequestTarget.Decode(pair) is null || RequestTarget.Decode(pair.Split('=')[0]) is not { } name)
            {
                return Refusals.BadEscape("query");
            }

            if (!known.Any(parameter => parameter.Name == name))
            {
                var names = known.Length == 0 ? "no parameters" : string.Join(", ", known.Select(one => one.Name));
                return Refusals.UnknownName(name, "is not a parameter of this operation", names);
            }

            if (!seen.Add(name))
            {
                return Refusals.Repeated(name);
            }
        }

        return null;
    }

    /// <summary>Refuses values that do not fit the type or the attributes of their parameter.</summary>
    public static ErrorReply? CheckValues(HttpRequest request, QueryParameter[] known)
    {
        foreach (var parameter in known)
        {
            if (request.Query[parameter.Name] is [{ } text] && CheckValue(parameter, text) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private static ErrorReply? CheckValue(QueryParameter parameter, string text)
    {
        var name = parameter.Name;
        if (parameter.Find<RangeAttribute>() is { } range)
        {
            var limits = new IntegerConverter(range);
            var (min, max) = (limits.Min, limits.Max);
            var isNumber = !text.AsSpan().ContainsAnyExceptInRange('0', '9')
                & long.TryParse(text, CultureInfo.InvariantCulture, out var number);
            return isNumber && number >= min && number <= max ? null : InvalidField.NotWithin(name, min, max);
        }

        var words = parameter.Type == typeof(bool?)
            ? ["true", "false"]
            : parameter.Find<AllowedValuesAttribute>()?.Values;
        return words is null || words.Contains(text) ? null : TextConverter.NotOneOf(name, words);
    }
}
