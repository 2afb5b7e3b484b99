using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

public sealed partial class TimeMachineBuilder
{
    /// <summary>Sets the options of all job types, and a limit on the handlers that run at once. Call it once, before
    /// <c>AddJobType</c>.</summary>
    /// <exception cref="ArgumentException">An option is invalid, or two name the same field.</exception>
    /// <exception cref="InvalidOperationException">The application has defaults already, or a job type that would miss
    /// them.</exception>
    public TimeMachineBuilder UseDefaults(JobDefaults defaults)
    {
        ArgumentNullException.ThrowIfNull(defaults);
        defaults.Check();
        if (Registered<JobDefaults>().Any())
        {
            throw new InvalidOperationException("UseDefaults was called twice. Put all defaults into one call.");
        }

        var routes = Registered<Declaration>().OfType<RouteDeclaration>();
        if (routes.FirstOrDefault(static route => route.JobType is not null) is { } earlier)
        {
            throw new InvalidOperationException(
                $"Call UseDefaults before AddJobType. The job type '{earlier.Id}' would not get the defaults.");
        }

        Services.AddSingleton(defaults);
        Services.PostConfigure<TimeMachineOptions>(options => options.HandlersMax ??= defaults.HandlersMax);
        return this;
    }

    private RouteSpec WithDefaults(string name, RouteSpec route) =>
        Registered<JobDefaults>().FirstOrDefault()?.ApplyTo(name, route) ?? route;
}
