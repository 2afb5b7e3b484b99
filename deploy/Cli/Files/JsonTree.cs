namespace TimeMachine.Cli.Files;

/// <summary>A JSON value whose leaves are read only when they are written.</summary>
/// <param name="Fields">The fields of an object; empty for a leaf.</param>
/// <param name="Leaf">Returns the JSON of a leaf; null for an object.</param>
internal sealed record JsonTree(IEnumerable<(string Name, JsonTree Value)> Fields, Func<string>? Leaf = null)
{
    public static JsonTree Of(Func<string> leaf) => new([], leaf);

    public static JsonTree Of(IEnumerable<KeyValuePair<string, string>> fields) =>
        new(fields.Select(static field => (field.Key, Of(() => field.Value))));

    /// <summary>Returns the indented JSON in pieces. The serializer would also indent each meta, and so change it.
    /// </summary>
    public IEnumerable<string> Pieces(int depth)
    {
        if (Leaf is not null)
        {
            yield return Leaf();
            yield break;
        }

        var indent = "\n" + new string(' ', 2 * depth);
        var isEmpty = true;
        foreach (var (name, value) in Fields)
        {
            yield return $"{(isEmpty ? '{' : ',')}{indent}  {JsonText.Quote(name)}: ";
            isEmpty = false;
            foreach (var piece in value.Pieces(depth + 1))
            {
                yield return piece;
            }
        }

        yield return isEmpty ? "{}" : indent + "}";
    }
}
