using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

/// <summary>Tells whether a host is the application itself, a test's copy of it, or loaded by a tool.</summary>
/// <remarks>.NET has no flag for that. But tools and tests replace the web server, and that shows.</remarks>
internal sealed class HostPurpose
{
    /// <summary>Tools load a host with their own copy of this class, so it is recognised by its name.</summary>
    public const string Resolver = "Microsoft.Extensions.Hosting.HostFactoryResolver";

    private const string Server = "Microsoft.AspNetCore.Hosting.Server.IServer";
    private const string TestServerAssembly = "Microsoft.AspNetCore.TestHost";
    private const string FactoryAssembly = TestFactory.AssemblyName;

    /// <summary><c>dotnet ef</c> is not among them. It never starts a host, and the jobs that it seeds are real.
    /// </summary>
    private static readonly string[] Tools = ["GetDocument.Insider", "dotnet-swagger", "NSwag.AspNetCore.Launcher"];

    /// <param name="all">The application's final services.</param>
    /// <param name="isOfFactory">The result of <see cref="TestFactory.IsCaller"/> during the registration.</param>
    public HostPurpose(IServiceCollection all, bool isOfFactory)
    {
        var entry = Assembly.GetEntryAssembly()?.GetName().Name;
        var servers = all.Where(static service => !service.IsKeyedService && service.ServiceType.FullName == Server)
            .Select(AssemblyOf).ToList();
        IsOfFactory = isOfFactory;
        IsTest = servers.Exists(IsTestServer) || (IsOfFactory && servers.Count > 0);
        Inspector = Tools.Contains(entry) ? entry : servers.LastOrDefault(IsTool)?.GetName().Name;
    }

    /// <summary>The name of the tool that has loaded the program only to inspect it; otherwise null.</summary>
    public string? Inspector { get; }

    /// <summary>Whether the host belongs to <c>WebApplicationFactory</c> or <c>TestServer</c>.</summary>
    public bool IsTest { get; }

    /// <summary>Whether a test runs the program's own entry point, and has not assembled the host itself.</summary>
    public bool IsOfFactory { get; }

    /// <summary>Whether the host's start was called. A tool or a test may create its services without that.</summary>
    public bool IsToRun { get; set; }

    /// <summary>Returns whether an assembly is compiled against the test hosts of ASP.NET Core.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Tests are not trimmed.")]
    public static bool IsTestCode(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Any(static other => other.Name is TestServerAssembly or FactoryAssembly);

    private static Assembly AssemblyOf(ServiceDescriptor service)
    {
        var type = service.ImplementationType ?? service.ImplementationInstance?.GetType();
        return type?.Assembly ?? service.ImplementationFactory!.Target?.GetType().Assembly ?? typeof(object).Assembly;
    }

    private static bool IsTestServer(Assembly assembly) =>
        assembly.GetName().Name is TestServerAssembly or FactoryAssembly;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "No tool can load a trimmed program.")]
    private static bool IsTool(Assembly assembly) => !IsTestServer(assembly) && assembly.GetType(Resolver) is not null;
}
