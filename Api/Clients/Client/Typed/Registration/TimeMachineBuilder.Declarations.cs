using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Declares a route that sends webhooks to an address, and turns
    /// <see cref="TimeMachineOptions.ReportExceptions"/> on unless you have set it. See
    /// <see cref="AddRoute(string, RouteSpec)"/>.</summary>
    public TimeMachineBuilder AddRoute(string id, string webhookUrl) =>
        AddRoute(id, new RouteSpec { WebhookUrl = webhookUrl });

    /// <summary>Declares a route. Each start creates it, or sets the properties that are not null. A property that
    /// you remove later returns to its default, unless an operator has changed it. <see cref="RouteSpec.IsPaused"/>
    /// applies only to a new route. A route for webhooks turns
    /// <see cref="TimeMachineOptions.ReportExceptions"/> on unless you have set it.</summary>
    /// <remarks>Unless you declare secrets, a new route gets the first two
    /// <see cref="TimeMachineOptions.WebhookSecrets"/>. An existing route gets them only if at least two are listed.
    /// The key needs the scope <c>admin</c>. If the cluster refuses the route, the application stops. If the cluster is
    /// unavailable, the application starts, and keeps trying. A job whose route is missing waits for it.</remarks>
    /// <exception cref="ArgumentException">The route is already declared, or lacks its address.</exception>
    public TimeMachineBuilder AddRoute(string id, RouteSpec route)
    {
        ArgumentNullException.ThrowIfNull(route);
        return DeclareRoute(new(id, route));
    }

    /// <summary>Declares a pull route, unless the application does so before or after this call.</summary>
    /// <param name="id">The route's id.</param>
    /// <param name="takesDefaults">Whether the <see cref="JobDefaults"/> fill the fields that are left open.</param>
    internal TimeMachineBuilder DeclareRouteIfUndeclared(string id, bool takesDefaults = false)
    {
        _ = RestPath.Of(id);
        Services.AddSingleton<Declaration>(new ImpliedRoute(id, Complete)).AddHostedService<DeclarationService>();
        return this;

        RouteSpec Complete(RouteSpec route) => takesDefaults ? WithDefaults(id, route) : route;
    }

    private TimeMachineBuilder DeclareRoute(RouteDeclaration declaration)
    {
        var route = declaration.Route;
        _ = RestPath.Of(declaration.Id);
        if (route.Type != "pull")
        {
            ArgumentException.ThrowIfNullOrEmpty(route.WebhookUrl);
            Services.Configure<TimeMachineOptions>(static options => options.ReportExceptions ??= true);
        }

        return Declare(declaration);
    }

    private TimeMachineBuilder Declare(Declaration declaration)
    {
        var name = declaration.Name;
        if (Registered<Declaration>().Any(other => other.Name == name))
        {
            throw new ArgumentException($"The {name} is already declared.");
        }

        Services.AddSingleton(declaration).AddHostedService<DeclarationService>();
        return this;
    }

    /// <summary>An application without declarations needs these too, because its previous version may have had some.
    /// </summary>
    internal TimeMachineBuilder WithDeclarations()
    {
        var now = TimeProvider.System.GetUtcNow();
        Services.AddHostedService<DeclarationWatch>().TryAddSingleton(provider => new Declarations(provider, now));
        return this;
    }

    internal IEnumerable<T> Registered<T>() => Services.Where(static service => service.ServiceType == typeof(T))
        .Select(static service => service.ImplementationInstance).OfType<T>();
}
