namespace TimeMachine.Grains.Placement;

/// <summary>The key of a grain that runs on one node: <c>{name}@{node}</c>.</summary>
internal static class PinnedKey
{
    public static string Of(string name, string node) => $"{name}@{node}";

    /// <summary>Returns the node; the whole key if it contains no <c>@</c>.</summary>
    public static ReadOnlySpan<char> NodeOf(ReadOnlySpan<char> key) => key[(key.IndexOf('@') + 1)..];

    public static ReadOnlySpan<char> NameOf(ReadOnlySpan<char> key) => key[..Math.Max(0, key.IndexOf('@'))];
}
