namespace TimeMachine.Core.Jobs.Operations;

/// <summary>Clients store their locks as jobs that are never due. No bulk operation covers them, because freeing a
/// lock lets two exclusive jobs run at once.</summary>
public static class Locks
{
    /// <summary>The collection and the route of all locks.</summary>
    public const string Home = "exclusive-locks";
}
