using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Commands;

/// <summary>The options that put a job into a lane, or find it there.</summary>
internal sealed class LaneOptions(Session session)
{
    private readonly Field _key = Field.Text(
        "--lane",
        "lane.key",
        "key",
        "Jobs with this key run one at a time. An id without a key in braces gets {key} in front");

    private readonly Field _concurrency = Field.Number(
        "--lane-concurrency",
        "lane.concurrency",
        "How many jobs of the lane may run at once. The lane keeps a limit that you do not give");

    private readonly Field _gap =
        Field.Duration("--lane-gap", "lane.gap_ms", "The least time between two attempts in the job's lane");

    /// <summary>The option of the commands that take the id of an existing job.</summary>
    public Option<string> OfExistingJob { get; } = new("--lane")
    {
        Description = "The key of the job's lane, if the id does not have it in braces",
        HelpName = "key",
    };

    public Field[] Fields => [_key, _concurrency, _gap];

    /// <summary>Puts a lane's key in front of an id that has none. A wrong key is left for the node's rules.</summary>
    public static string FullIdOf(string id, string? key) =>
        key is null || id.Length == 0 || FlowRules.LaneKeyOf(id) is not null ? id : $"{{{key}}}{id}";

    public string FullIdOf(string id) => FullIdOf(id, session.Get(_key)?.FirstOrDefault());

    /// <summary>Returns the id under which the cluster has a job.</summary>
    /// <exception cref="FormatException">The id has another key than <see cref="OfExistingJob"/>.</exception>
    public string StoredIdOf(string id)
    {
        var key = session.Get(OfExistingJob);
        var fullId = FullIdOf(id, key);
        return key is null || FlowRules.LaneKeyOf(fullId) == key
            ? fullId
            : throw new FormatException($"--lane: The id '{id}' cannot be in the lane '{key}'.");
    }
}
