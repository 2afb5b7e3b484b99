using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>The directory that a program names for its local node, and who has chosen it.</summary>
/// <param name="argument">The argument of <c>UseLocalNode</c>.</param>
/// <param name="caller">The assembly that has passed it; null if that is unknown.</param>
/// <param name="services">The application's services.</param>
internal sealed class DirectoryChoice(string argument, Assembly? caller, IServiceProvider services)
{
    /// <summary>The setting that replaces the argument.</summary>
    public const string Setting = "Directory";

    private readonly IConfiguration? _configuration = services.GetService<IConfiguration>();
    private readonly IHostEnvironment? _environment = services.GetService<IHostEnvironment>();

    public string FullPath => Resolve(Given);

    private string Given => _configuration?[$"{LocalNodeService.Section}:{Setting}"] is { } configured
        && !string.IsNullOrWhiteSpace(configured) ? configured : argument;

    private string Root => _environment?.ContentRootPath ?? Environment.CurrentDirectory;

    /// <summary>Returns the full path for one that may begin at the content root.</summary>
    public string Resolve(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, Root));

    /// <summary>Lists the directories that the program would use with another content root.</summary>
    public IEnumerable<string> ListUnderOtherRoots() => ListOtherPlaces(Given);

    /// <summary>Lists the directories that the program would use without the setting.</summary>
    public IEnumerable<string> ListReplaced() => ListOtherPlaces(argument).Except(ListUnderOtherRoots());

    /// <summary>Returns whether the host is a test's, and the test has had no say in the directory.</summary>
    public bool IsInheritedByTest()
    {
        var purpose = services.GetRequiredService<HostPurpose>();
        if (!purpose.IsTest)
        {
            return false;
        }

        var settings = DeveloperSettings.ListAll(_configuration).Where(LeadsHere).ToList();
        if (settings.Exists(static setting => !setting.IsInherited))
        {
            return false;
        }

        if (IsInside(Root))
        {
            return IsApplicationRoot() && !(settings.Count == 0 && Path.IsPathRooted(Given) && IsFromTestCode());
        }

        return settings.Count > 0 || !IsFromTestCode();

        bool IsFromTestCode() => !purpose.IsOfFactory || (caller is not null && HostPurpose.IsTestCode(caller));
    }

    /// <summary>The developer's stores are of no concern to a test.</summary>
    private IEnumerable<string> ListOtherPlaces(string path)
    {
        string[] roots = [AppContext.BaseDirectory, Root, Environment.CurrentDirectory];
        return services.GetRequiredService<HostPurpose>().IsTest
            ? []
            : roots.Select(root => Resolve(Path.Combine(root, path))).Except([FullPath]);
    }

    private bool IsInside(string folder) =>
        FullPath.StartsWith(Resolve(folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    /// <summary>A program may append a name to a folder from its settings. Variables such as <c>HOME</c>, and the
    /// content root that each factory passes, are above the developer's directory too.</summary>
    private bool LeadsHere(DeveloperSettings.Setting setting)
    {
        if (setting.Value == Given)
        {
            return true;
        }

        return !setting.IsVariable
            && Path.IsPathRooted(Given)
            && Path.IsPathRooted(setting.Value)
            && !setting.Value.Contains('\0')
            && IsInside(setting.Value)
            && !(Resolve(".") + Path.DirectorySeparatorChar)
                .StartsWith(Resolve(setting.Value) + Path.DirectorySeparatorChar, StringComparison.Ordinal);
    }

    /// <summary>Any other content root is a folder that the test has made.</summary>
    private bool IsApplicationRoot() => Resolve(".") == Resolve(Environment.CurrentDirectory)
        || Directory.EnumerateFiles(Root, "*.??proj").Any()
        || File.Exists(Path.Combine(Root, _environment?.ApplicationName + ".dll"));
}
