namespace TimeMachine.Grains.Interfaces;

/// <summary>An HTTP response. <see cref="Reply.Error"/> is set only if the request has reached no operation.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.rest-reply")]
internal sealed record RestReply : Reply
{
    [Id(0)]
    public int Status { get; init; }

    [Id(1)]
    public Dictionary<string, string> Headers { get; init; } = [];

    [Id(2)]
    public byte[] Body { get; init; } = [];
}
