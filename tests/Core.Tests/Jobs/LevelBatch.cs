using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>A batch as a cluster of any feature level has written it. The product writes only the current one.
/// </summary>
internal sealed class LevelBatch
{
    private readonly CommandBatch _batch = new();

    public required FeatureLevel Level { get; init; }

    public ReadOnlySpan<byte> Payload => (byte[])[Version, .. _batch.Payload[1..]];

    private byte Version => Level.Value switch
    {
        < 2 => 1,
        < 5 => 2,
        5 => 3,
        _ => 4,
    };

    public bool TryAdd(JobCommand command) => _batch.TryAdd(command);
}
