using System.Net;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Delivery.Names;

/// <summary>The result of a lookup: at least one address, or else an error.</summary>
internal sealed record NameAnswer(IPAddress[] Addresses, AttemptError Error = AttemptError.None)
{
    public bool IsFound => Error == AttemptError.None;
}
