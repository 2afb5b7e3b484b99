namespace TimeMachine.Client;

public sealed partial class TimeMachineClient
{
    internal LaneCheck LaneCheck => LazyInitializer.EnsureInitialized(ref field, () => new LaneCheck(this));
}
