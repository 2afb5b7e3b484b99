using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Commands;

/// <summary>The options that put a job into a lane.</summary>
internal sealed class LaneOptions(Session session)
{
    private readonly Field _key = Field.Text(
        "--lane",
        "lane.key",
        "key",
        "Jobs with this key run one at a time. An id without a key in braces gets {key} in front");

    private readonly Field _concurrency =
        Field.Number("--lane-concurrency", "lane.concurrency", "How many jobs of the lane may run at once. Default: 1");

    private readonly Field _gap =
        Field.Duration("--lane-gap", "lane.gap_ms", "The least time from the end of a job to the next of its lane");

    public Field[] Fields => [_key, _concurrency, _gap];

    /// <summary>Puts a lane's key in front of an id that has none. A wrong key is left for the node's rules.</summary>
    public static string FullIdOf(string id, string? key) =>
        key is null || id.Length == 0 || FlowRules.LaneKeyOf(id) is not null ? id : $"{{{key}}}{id}";

    public string FullIdOf(string id) => FullIdOf(id, session.Get(_key)?.FirstOrDefault());
}
