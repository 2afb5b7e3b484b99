using System.Collections.Frozen;
using System.Reflection;
using System.Text.RegularExpressions;

namespace TimeMachine.Api.Http;

/// <summary>An error, with the members of RFC 9457 (Problem Details).</summary>
internal readonly partial struct ProblemResponse(ErrorReply error)
{
    private static readonly FrozenDictionary<string, string> Titles = typeof(ErrorCodes)
        .GetFields(BindingFlags.Public | BindingFlags.Static)
        .ToFrozenDictionary(code => (string)code.GetRawConstantValue()!, code => InWords(code.Name));

    /// <summary>The error message.</summary>
    public string Error => error.Message;

    /// <summary>The stable code.</summary>
    /// <example>E002</example>
    public string Code => error.Code;

    /// <summary>More about the error, such as the field and its limit, or the current version.</summary>
    public ErrorDetailsResponse Details => new(error.Details);

    /// <summary>The path of the code's page.</summary>
    /// <example>/errors/E002</example>
    public string Type => ErrorPage.PathPrefix + error.Code;

    /// <summary>The name of the code.</summary>
    /// <example>Job not found</example>
    public string Title => Titles.GetValueOrDefault(error.Code, "Refused");

    /// <summary>The HTTP status.</summary>
    /// <example>404</example>
    public int Status => Refusals.StatusOf(error);

    /// <summary>The same text as <c>error</c>.</summary>
    public string Detail => error.Message;

    private static string InWords(string name) =>
        WordStart().Replace(name, word => " " + word.Value.ToLowerInvariant());

    [GeneratedRegex("(?<=[a-z])[A-Z]")]
    private static partial Regex WordStart();
}
