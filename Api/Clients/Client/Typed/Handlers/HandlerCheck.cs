using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

/// <summary>Looks for the reasons why a handler could never run. It needs the application's final services.</summary>
internal sealed class HandlerCheck(Type job, Func<IServiceProvider, IEnumerable<string>> findProblems)
{
    private const string ServiceIsFirst =
        "Its first parameter must be the job, but is a service. Put the job first, or call AddJobType<TJob>.";

    private bool IsOfJobType { get; init; }

    /// <summary>A service in the first place would become a job type, whose handler never runs.</summary>
    public static HandlerCheck OfFirstParameter(Type job) =>
        new(job, services => IsService(job, services) == true ? [ServiceIsFirst] : []) { IsOfJobType = true };

    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    public static HandlerCheck OfClass(Type job, Type handler, IServiceCollection all) =>
        new(job, services => FindProblemsOfClass(handler, all, services));

    /// <exception cref="InvalidOperationException">A handler cannot run.</exception>
    public static void RunAll(IServiceProvider services) => Run(services.GetServices<HandlerCheck>(), services);

    /// <exception cref="InvalidOperationException">A job type is a service.</exception>
    public static void RunForJobTypes(IServiceProvider services) =>
        Run(services.GetServices<HandlerCheck>().Where(static check => check.IsOfJobType), services);

    private static void Run(IEnumerable<HandlerCheck> checks, IServiceProvider services)
    {
        var problems = checks.SelectMany(check => check.Describe(services)).ToList();
        if (problems.Count > 0)
        {
            throw new InvalidOperationException(string.Join(Environment.NewLine, problems));
        }
    }

    private static bool? IsService(Type type, IServiceProvider services) =>
        services.GetService<IServiceProviderIsService>()?.IsService(type);

    /// <summary>A factory or an instance needs no constructor. Of several constructors, one must be usable.</summary>
    [RequiresUnreferencedCode(HandlerMethod.UsesReflection)]
    private static List<string> FindProblemsOfClass(Type handler, IServiceCollection all, IServiceProvider services)
    {
        if (IsService(handler, services) == false)
        {
            return [$"{handler} is not registered as a service."];
        }

        var registration = all.LastOrDefault(service => service.ServiceType == handler && !service.IsKeyedService);
        if (registration?.ImplementationType is not { } created)
        {
            return [];
        }

        var ofEachConstructor = created.GetConstructors().Select(constructor => constructor.GetParameters()
            .Select(parameter => new ServiceParameter(parameter).FindProblem(services))
            .OfType<string>()
            .ToList());
        return ofEachConstructor.MinBy(static problems => problems.Count) ?? [$"{created} has no public constructor."];
    }

    private IEnumerable<string> Describe(IServiceProvider services) =>
        findProblems(services).Select(problem => $"The handler of {job.Name} cannot run. {problem}");
}
