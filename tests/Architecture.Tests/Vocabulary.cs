using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace TimeMachine.Architecture.Tests;

/// <summary>The words that docs/glossary.md avoids, and the public texts that must not have them.</summary>
internal static partial class Vocabulary
{
    private const string Glossary = "docs/glossary.md";

    /// <summary>Decisions, formats and invariants are for developers, the comparison uses the words of other products,
    /// and the changelog has old names.</summary>
    private static readonly string[] Exempt =
    [
        "docs/adr/", "docs/formats/", "docs/comparison.md", "ARCHITECTURE.md", "CONTRIBUTING.md",
        "docs/develop/invariants.md", "CHANGELOG.md",
    ];

    /// <summary>Reads the last column of the glossary's tables.</summary>
    public static IReadOnlyList<string> AvoidedIn(string glossary) =>
    [
        .. Entry().Matches(glossary).SelectMany(entry => entry.Groups["avoided"].Value.Split(','))
            .Select(word => word.Trim()).Where(word => word.Length > 0),
    ];

    /// <summary>All public texts of the repository: documents, messages, and the descriptions of fields and metrics.
    /// </summary>
    public static IEnumerable<(string Place, string Text)> PublicTexts() =>
        Repository.Files(".md").Where(IsPublic).Select(path => (path, TextOf(path)))
            .Concat(SourceFile.All.Where(file => !file.IsUnder("tests") && !file.IsUnder("docs")).SelectMany(Messages))
            .Concat(SourceFile.All.Where(file => file.IsUnder("Api/Endpoints")).SelectMany(Descriptions));

    /// <summary>The avoided words in a text. Words within names, such as <c>fired</c> in <c>jobs_fired</c>, count.
    /// </summary>
    public static IEnumerable<string> Find(IEnumerable<string> avoided, string text)
    {
        var words = Allowed().Replace(WordEnd().Replace(LinkTarget().Replace(text, "]"), " "), "");
        return avoided.Where(word => Regex.IsMatch(words, $@"\b{word}(s|d|ed|ing)?\b", RegexOptions.IgnoreCase));
    }

    private static bool IsPublic(string path) =>
        (!path.Contains('/', StringComparison.Ordinal) || path.StartsWith("docs/", StringComparison.Ordinal)
            || path.StartsWith("Api/Clients/", StringComparison.Ordinal) || path == "deploy/Cli/README.md")
        && !Array.Exists(Exempt, start => path.StartsWith(start, StringComparison.Ordinal));

    private static string TextOf(string path)
    {
        var text = Repository.Text(path);
        return path == Glossary ? Entry().Replace(text, "${meaning}") : text;
    }

    /// <summary>Literals with a space are for people; others are names.</summary>
    private static IEnumerable<(string Place, string Text)> Messages(SourceFile file) =>
        from token in file.Root.DescendantTokens()
        where token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken
            or SyntaxKind.SingleLineRawStringLiteralToken or SyntaxKind.MultiLineRawStringLiteralToken
        where token.ValueText.Contains(' ', StringComparison.Ordinal)
        select ($"{file.Path}:{SourceFile.LineOf(token.GetLocation())}", token.ValueText);

    /// <summary>The XML comments of endpoints and their types become the OpenAPI document.</summary>
    private static IEnumerable<(string Place, string Text)> Descriptions(SourceFile file) =>
        from trivia in file.Root.DescendantTrivia()
        where trivia.IsKind(SyntaxKind.SingleLineDocumentationCommentTrivia)
        select ($"{file.Path}:{SourceFile.LineOf(trivia.GetLocation())}", trivia.ToString());

    [GeneratedRegex(@"^\| \*\*(?<meaning>.*) \|(?<avoided>[^|]*)\|$", RegexOptions.Multiline)]
    private static partial Regex Entry();

    [GeneratedRegex(@"\]\([^)]*\)")]
    private static partial Regex LinkTarget();

    [GeneratedRegex("_|(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordEnd();

    [GeneratedRegex(
        "(HTTP|web|name|test) servers?|(create|make|simple) server|server-sent|(?-i:SQL Server)|/device/callback"
            + "|(?-i:Microsoft.Orleans.Server)",
        RegexOptions.IgnoreCase)]
    private static partial Regex Allowed();
}
