using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>A connection, or else an error. <paramref name="IsFinal"/> means that a later attempt would fail too,
/// because the route's URL is invalid.</summary>
internal readonly record struct ConnectResult(
    Connection? Connection, AttemptError Error = AttemptError.None, bool IsFinal = false)
{
    /// <summary>Whether the node has no file descriptor for a connection. That is no failure of the job.</summary>
    public bool LacksDescriptor { get; init; }
}
