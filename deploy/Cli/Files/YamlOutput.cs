using System.Text.RegularExpressions;
using TimeMachine.Api.Logging;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace TimeMachine.Cli.Files;

/// <summary>Converts JSON to YAML. Text is quoted unless every version of YAML reads it as text.</summary>
internal static partial class YamlOutput
{
    public static string TextOf(JsonElement value)
    {
        using var text = new StringWriter();
        ParsingEvent[] events =
            [new StreamStart(), new DocumentStart(), .. EventsOf(value), new DocumentEnd(true), new StreamEnd()];
        Array.ForEach(events, new Emitter(text).Emit);

        // Invisible characters are only inside double quotes, where YAML has the escapes of JSON.
        return PrintableText.Escape(text.ToString());
    }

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
