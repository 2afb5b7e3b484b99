namespace TimeMachine.Api;

public static partial class TimeMachineApi
{
    /// <summary>Maps the REST interface like <see cref="MapTimeMachine(IEndpointRouteBuilder)"/>. The result also
    /// maps further endpoints of the application, as the result of the first release did.</summary>
    /// <typeparam name="T">Makes the compiler prefer this overload for a <see cref="WebApplication"/>.</typeparam>
    public static MappedTimeMachine MapTimeMachine<T>(this T endpoints)
        where T : IEndpointRouteBuilder => new(endpoints, MapTimeMachine((IEndpointRouteBuilder)endpoints));
}
