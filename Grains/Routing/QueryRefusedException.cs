namespace TimeMachine.Grains.Routing;

/// <summary>A vnode did not answer its part of a search. The grain turns this into an error reply.</summary>
internal sealed class QueryRefusedException(ErrorCode code) : Exception($"A vnode refused a query: {code}.")
{
    public ErrorCode Code => code;
}
