using System.Text;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace TimeMachine.Cli.Files;

/// <summary>Converts YAML 1.2 to JSON. Numbers keep their digits, and <c>no</c> and dates stay text.</summary>
internal sealed partial class YamlInput(string text, FileLimits limits)
{
    private const string Quote = "Put a value in quotes if it begins with * or @, or contains a colon and a space.";

    private readonly Parser _parser = new(new StringReader(text));
    private readonly Dictionary<AnchorName, string> _anchors = [];
    private readonly long _charsMax = (long)limits.MebiCharsMax * FileLimits.Mebi;
    private long _expandedChars = text.Length;
    private long _anchorChars;

    /// <summary>Returns the JSON of each document.</summary>
    /// <exception cref="InvalidDataException">The text is not YAML, or has something that JSON lacks.</exception>
    public List<string> ReadDocuments()
    {
        try
        {
            var documents = new List<string>();
            _parser.Consume<StreamStart>();
            while (_parser.TryConsume<DocumentStart>(out _))
            {
                documents.Add(ReadValue(depth: 0));
                _parser.Consume<DocumentEnd>();
            }

            return documents;
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            // The scanner throws the latter two for some unclosed brackets and escapes.
            Mark?[] places = [(error as YamlException)?.Start, (error as YamlException)?.End, _parser.Current?.End];
            throw Explain(places.MaxBy(static place => place?.Index) ?? Mark.Empty);
        }
    }

    private string ReadValue(int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            var value = _anchors.GetValueOrDefault(alias.Value)
                ?? throw Refuse(alias.Start, $"In YAML, * refers to an earlier anchor, but there is none. {Quote}");
            _expandedChars += value.Length;
            return _expandedChars <= _charsMax
                ? value
                : throw Refuse(
                    alias.Start, $"The aliases make the file longer than {limits.MebiCharsMax} MiB. {limits.Advice}");
        }

        var node = _parser.Consume<NodeEvent>();
        var json = node switch
        {
            _ when depth > JsonText.DepthMax => throw Refuse(node.Start, "There are more than 64 levels."),
            Scalar scalar when scalar.Tag == "tag:yaml.org,2002:str" => JsonText.Quote(scalar.Value),
            { Tag.IsEmpty: false } => throw Refuse(node.Start, "YAML tags are not supported. Quote a value with !."),
            Scalar scalar => JsonOf(scalar),
            SequenceStart => ReadSequence(depth + 1),
            _ => ReadMapping(depth + 1),
        };
        if ((depth == 0 || !node.Anchor.IsEmpty) && !JsonText.IsValid(json))
        {
            throw Refuse(node.Start, "There are more than 64 levels.");
        }

        _anchors[node.Anchor] = json;
        _anchorChars += node.Anchor.IsEmpty ? 0 : json.Length;
        return _anchorChars <= 2 * _charsMax
            ? json
            : throw Refuse(node.Start, $"The anchors hold more than {2 * limits.MebiCharsMax} MiB. {limits.Advice}");
    }

    private string ReadSequence(int depth)
    {
        var json = new StringBuilder("[");
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            json.Append(json.Length > 1 ? "," : "").Append(ReadValue(depth));
        }

        return json.Append(']').ToString();
    }

    private string ReadMapping(int depth)
    {
        var (fields, merged) = (new Dictionary<string, string>(), new List<KeyValuePair<string, string>>());
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var key = _parser.Consume<Scalar>();
            var value = ReadValue(depth);
            if (key is { Value: "<<", Style: ScalarStyle.Plain })
            {
                merged.AddRange(MergedBy(key, value));
            }
            else if (!fields.TryAdd(TextOf(key), value))
            {
                throw Refuse(key.Start, $"{Problems.Short(key.Value)} is given twice.");
            }
        }

        merged.ForEach(field => fields.TryAdd(field.Key, field.Value));
        return JsonText.ObjectOf(fields);
    }

    /// <summary>Returns the fields after <c>&lt;&lt;</c>. Of two with the same name, the first one counts.</summary>
    private static IEnumerable<KeyValuePair<string, string>> MergedBy(Scalar key, string json)
    {
        if (!JsonText.IsValid(json))
        {
            throw Refuse(key.Start, "There are more than 64 levels.");
        }

        List<string> mappings = json[0] == '[' ? [.. JsonText.ItemsOf(json)] : [json];
        return mappings.TrueForAll(static mapping => mapping[0] == '{')
            ? mappings.SelectMany(JsonText.FieldsOf)
            : throw Refuse(key.Start, "<< must be followed by a mapping, such as *defaults, or a list of mappings.");
    }

    private static string JsonOf(Scalar scalar) => TextOf(scalar) switch
    {
        var quoted when scalar.Style != ScalarStyle.Plain => JsonText.Quote(quoted),
        "" or "~" or "null" or "Null" or "NULL" => "null",
        "true" or "True" or "TRUE" => "true",
        "false" or "False" or "FALSE" => "false",
        var word when !Number().IsMatch(word) => JsonText.Quote(word),
        var number when JsonText.IsValid(number) => number,
        _ => throw Refuse(scalar.Start, "This can be text or a number. Put it in quotes, or write it like 7 or 0.5."),
    };

    /// <summary>Text from a web page looks indented, but YAML takes its no-break spaces for letters.</summary>
    private static string TextOf(Scalar scalar) => scalar.Style == ScalarStyle.Plain && NoBreak().IsMatch(scalar.Value)
        ? throw Refuse(scalar.Start, "Replace the no-break space by a space, or put the text in quotes.")
        : scalar.Value;

    private InvalidDataException Explain(Mark place)
    {
        // The parser reports some errors far from their cause.
        var lines = text.Split(["\r\n", "\r", "\n"], StringSplitOptions.None);
        if (Array.FindIndex(lines, static line => line.TrimStart(' ').StartsWith('\t')) is >= 0 and var index)
        {
            return Refuse(new Mark(0, index + 1, 1), "Indent with spaces, not with tabs.");
        }

        var near = string.Join(' ', lines.Skip((int)place.Line - 2).Take(2));
        return Refuse(place, "The YAML cannot be read. " + (
            NoBreak().IsMatch(near) ? "Replace the no-break space in this line or the one above by a space."
            : near.Contains("${", StringComparison.Ordinal) || near.Contains("{{", StringComparison.Ordinal)
                ? "Write a variable like \"${NAME}\", with the quotes."
            : near.Contains(" &", StringComparison.Ordinal) ? "Check the indentation, and put anchors outside braces."
            : $"Check the indentation, quotes and brackets. {Quote}"));
    }

    private static InvalidDataException Refuse(Mark place, string message) =>
        new($"line {place.Line}, column {place.Column}: {message}");

    [GeneratedRegex(@"(^|[: ])\u00A0|\u00A0\z")]
    private static partial Regex NoBreak();

    [GeneratedRegex(@"^([-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?|0[xo][0-9a-fA-F]+|[-+]?\.(?i:inf|nan))\z")]
    private static partial Regex Number();
}
