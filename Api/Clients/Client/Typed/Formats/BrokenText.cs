using System.Buffers;
using System.Collections;
using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>Finds half a surrogate pair, which the serializer silently replaces with U+FFFD.</summary>
internal static class BrokenText
{
    /// <summary>Looks at a text, at the keys of a dictionary, and at all of a node.</summary>
    public static bool IsIn(object? value) => value switch
    {
        string text => IsBroken(text),
        JsonObject members => members.Any(static member => IsBroken(member.Key) || IsIn(member.Value)),
        JsonArray items => items.Any(IsIn),
        JsonValue leaf => leaf.TryGetValue(out string? text) && IsBroken(text),
        IDictionary entries => entries.Keys.OfType<string>().Any(static key => IsBroken(key)),
        _ => false,
    };

    private static bool IsBroken(ReadOnlySpan<char> text)
    {
        while (text.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and var index)
        {
            if (Rune.DecodeFromUtf16(text[index..], out _, out var length) != OperationStatus.Done)
            {
                return true;
            }

            text = text[(index + length)..];
        }

        return false;
    }
}
