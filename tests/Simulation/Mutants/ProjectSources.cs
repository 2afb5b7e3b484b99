using System.Reflection;
using System.Xml.Linq;

namespace TimeMachine.Simulation.Mutants;

/// <summary>The source text of an assembly that is to be mutated, as it was when the simulator was built.</summary>
/// <param name="AssemblyName">The assembly's name; the mutated one has the same.</param>
/// <param name="Files">Source text by path, with forward slashes.</param>
/// <param name="GlobalUsings">Name spaces that the project file makes known everywhere.</param>
/// <param name="Friends">Assemblies that see internals.</param>
public sealed record ProjectSources(
    string AssemblyName,
    IReadOnlyDictionary<string, string> Files,
    IReadOnlyList<string> GlobalUsings,
    IReadOnlyList<string> Friends)
{
    /// <summary>The imports that the SDK and Orleans add to a project with implicit usings.</summary>
    private static readonly string[] ImplicitUsings =
    [
        "Orleans", "Orleans.Hosting", "Orleans.Runtime", "System", "System.Collections.Generic", "System.IO",
        "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks",
    ];

    /// <summary>The projects of the product that it uses.</summary>
    public IReadOnlyList<string> Projects { get; init; } = [];

    /// <summary>Reads a project's sources out of the simulator's resources.</summary>
    public static ProjectSources Load(MutatedProject name)
    {
        var prefix = $"{name}/";
        var assembly = typeof(ProjectSources).Assembly;
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var resource in assembly.GetManifestResourceNames())
        {
            // The glob's folders come with the slashes of the machine that built it.
            var path = resource.Replace('\\', '/');
            if (path.StartsWith(prefix, StringComparison.Ordinal) && path.EndsWith(".cs", StringComparison.Ordinal))
            {
                files[path[prefix.Length..]] = Read(assembly, resource);
            }
        }

        var project = XDocument.Parse(Read(assembly, $"{name}/TimeMachine.{name}.csproj"));
        var usings = project.Descendants("Using").Select(UsingOf)
            .Concat(project.Descendants("ImplicitUsings").Any() ? [] : ImplicitUsings);
        return new ProjectSources($"TimeMachine.{name}", files, [.. usings], Included(project, "InternalsVisibleTo"))
        {
            Projects = Included(project, "ProjectReference").ConvertAll(path => Path.GetFileNameWithoutExtension(path)),
        };
    }

    private static string UsingOf(XElement element) => element.Attribute("Alias") is { } alias
        ? $"{alias.Value} = {element.Attribute("Include")!.Value}"
        : element.Attribute("Include")!.Value;

    private static List<string> Included(XDocument project, string item) =>
        [.. project.Descendants(item).Select(element => element.Attribute("Include")?.Value).OfType<string>()];

    private static string Read(Assembly assembly, string name)
    {
        using var stream = assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"The resource {name} is missing.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
