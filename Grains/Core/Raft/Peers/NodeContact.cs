namespace TimeMachine.Core.Raft;

/// <summary>The newest pulse that another node has answered. All quiet leaders with a member on that node share it.
/// </summary>
internal sealed class NodeContact
{
    public MonoMs SentAt { get; set; } = new(long.MinValue);

    public MonoMs AnsweredAt { get; set; }
}
