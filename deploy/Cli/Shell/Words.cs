namespace TimeMachine.Cli.Shell;

/// <summary>Translates between the names of the REST interface and the words that people read, as in the console.
/// Tables have the words. JSON and CSV keep the names, so states and columns may be given in both forms.</summary>
internal static class Words
{
    private static readonly Dictionary<string, string> States = new()
    {
        ["claimed"] = "running",
        ["delivered"] = "succeeded",
    };

    /// <summary>The whole path counts, because other responses have the fields <c>running</c> and <c>succeeded</c>.
    /// </summary>
    private static readonly Dictionary<string, string> Fields = new()
    {
        ["meta"] = "data",
        ["states.claimed"] = "states.running",
        ["states.delivered"] = "states.succeeded",
        ["keep_delivered"] = "keep_succeeded",
        ["effective.keep_delivered"] = "effective.keep_succeeded",
    };

    private static readonly Dictionary<string, string> RestStates = Reverse(States);
    private static readonly Dictionary<string, string> RestFields = Reverse(Fields);

    public static string OfState(string state) => States.GetValueOrDefault(state, state);

    public static string OfValue(string path, string value) =>
        IsState(path) ? string.Join(',', value.Split(',').Select(OfState)) : value;

    public static string OfField(string path) => Translate(Fields, path);

    /// <summary>Converts states with commas between.</summary>
    public static string ToRestStates(string words) =>
        string.Join(',', words.Split(',').Select(static word => RestStates.GetValueOrDefault(word, word)));

    public static string ToRestField(string path) => Translate(RestFields, path);

    /// <summary>Whether a field has a state, or a list of them. A user's tag or data may have the same name.
    /// </summary>
    public static bool IsState(string path) =>
        path.Split('.') is [.. var parents, "state" or "states"]
        && !parents.Any(static parent => parent is "tags" or "meta" or "progress");

    private static string Translate(Dictionary<string, string> names, string path) =>
        path.Split('.', 2) is [var first, var rest] && names.TryGetValue(first, out var name)
            ? $"{name}.{rest}"
            : names.GetValueOrDefault(path, path);

    private static Dictionary<string, string> Reverse(Dictionary<string, string> names) =>
        names.ToDictionary(static pair => pair.Value, static pair => pair.Key);
}
