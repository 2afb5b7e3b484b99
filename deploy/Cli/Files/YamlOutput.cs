using System.Text.RegularExpressions;
using TimeMachine.Api.Logging;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace TimeMachine.Cli.Files;

/// <summary>Converts JSON to YAML. Text is quoted unless every version of YAML reads it as text.</summary>
internal static partial class YamlOutput
{
    private const int PieceChars = 16 * 1024;

    /// <summary>Returns the document in pieces, so that it is never in memory as a whole.</summary>
    public static IEnumerable<string> PiecesOf(JsonTree tree)
    {
        using var writer = new StringWriter();
        var text = writer.GetStringBuilder();
        var emitter = new Emitter(writer);
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        foreach (var next in EventsOf(tree).Concat([new DocumentEnd(true), new StreamEnd()]))
        {
            emitter.Emit(next);
            if (text.Length >= PieceChars || next is StreamEnd)
            {
                // Invisible characters are only inside double quotes, where YAML has the escapes of JSON.
                yield return PrintableText.Escape(text.ToString());
                text.Clear();
            }
        }
    }

    private static IEnumerable<ParsingEvent> EventsOf(JsonTree tree) => tree.Leaf is { } leaf
        ? EventsOf(JsonText.Parse(leaf()))
        : tree.Fields.SelectMany(static field => EventsOf(field.Value).Prepend(ScalarOf(field.Name)))
            .Prepend(new MappingStart()).Append(new MappingEnd());

    private static IEnumerable<ParsingEvent> EventsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object =>
        [
            new MappingStart(),
            .. value.EnumerateObject().SelectMany(static field => EventsOf(field.Value).Prepend(ScalarOf(field.Name))),
            new MappingEnd(),
        ],
        JsonValueKind.Array =>
        [
            new SequenceStart(default, default, isImplicit: true, SequenceStyle.Block),
            .. value.EnumerateArray().SelectMany(EventsOf),
            new SequenceEnd(),
        ],
        JsonValueKind.String => [ScalarOf(value.GetString()!)],
        _ => [new Scalar(value.GetRawText())],
    };

    private static Scalar ScalarOf(string text) => new(
        default,
        default,
        text,
        Word().IsMatch(text) ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted,
        isPlainImplicit: true,
        isQuotedImplicit: true);

    [GeneratedRegex(@"^(?!(?i:true|false|null|yes|no|on|off|y|n)\z)[A-Za-z][A-Za-z0-9_./:-]*(?<!:)\z")]
    private static partial Regex Word();
}
