namespace TimeMachine.Grains.Interfaces.Validation;

public static partial class RouteRules
{
    /// <summary>Returns the error if a new route is invalid; otherwise null.</summary>
    [Obsolete("Use Check(route, isNew: true).")]
    public static ErrorReply? Check(RouteSpec? route) => Check(route, isNew: true);
}
