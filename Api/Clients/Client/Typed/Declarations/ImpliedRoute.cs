namespace TimeMachine.Client;

/// <summary>A pull route that a package needs. The application may also declare it, and then chooses its fields.
/// </summary>
/// <param name="Id">The route's id.</param>
/// <param name="Complete">Adds fields to those that the application has chosen.</param>
internal sealed record ImpliedRoute(string Id, Func<RouteSpec, RouteSpec> Complete) : Declaration
{
    public override string Name => $"implied route '{Id}'";

    /// <summary>Returns the declared routes together with the implied ones.</summary>
    public static List<RouteDeclaration> AllOf(IEnumerable<Declaration> declarations)
    {
        var routes = new OrderedDictionary<string, RouteDeclaration>(
            declarations.OfType<RouteDeclaration>().Select(static route => KeyValuePair.Create(route.Id, route)));
        foreach (var implied in declarations.OfType<ImpliedRoute>())
        {
            var declared = routes.GetValueOrDefault(implied.Id) ?? new(implied.Id, RouteSpec.ForWorkers);
            routes[implied.Id] = declared with { Route = implied.Complete(declared.Route) };
        }

        return [.. routes.Values];
    }
}
