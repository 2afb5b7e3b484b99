using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace TimeMachine.Architecture.Tests;

/// <summary>The rules that look at several files of the product together.</summary>
internal static class StructureRules
{
    public const int ClassLinesMax = 500;
    public const int FolderFilesMax = 25;

    /// <summary>Each of these is one protocol, or owns one thread. Its parts share their state, so they are no objects.
    /// The number is its own limit.</summary>
    public static readonly IReadOnlyDictionary<string, int> LargeClasses = new Dictionary<string, int>
    {
        ["RaftCore"] = 1_650,
        ["MultiRaft"] = 1_700,
        ["NodeLog"] = 1_200,
        ["NodeLoop"] = 1_500,
        ["PermitGranter"] = 700,
        ["RouteGate"] = 700,
    };

    public static IEnumerable<string> LongClasses(IEnumerable<SourceFile> files) =>
        from file in files
        from type in file.Root.DescendantNodes(static node => node is not TypeDeclarationSyntax)
            .OfType<TypeDeclarationSyntax>()
        group type.ToString().Count('\n') + 1 by (Folder: FolderOf(file), Name: type.Identifier.Text) into parts
        where parts.Sum() > LargeClasses.GetValueOrDefault(parts.Key.Name, ClassLinesMax)
        select $"{parts.Key.Folder}: {parts.Key.Name} has {parts.Sum()} lines";

    public static IEnumerable<string> FullFolders(IEnumerable<SourceFile> files) =>
        from folder in files.CountBy(FolderOf)
        where folder.Value > FolderFilesMax
        select $"{folder.Key} has {folder.Value} files";

    /// <summary>Returns each use between two folders of a project that is a part of a cycle. A file uses a folder
    /// if it names its namespace; the build refuses an unused import.</summary>
    public static IEnumerable<string> Cycles(string project, IEnumerable<SourceFile> files)
    {
        var inFolders = files.Where(file => file.IsUnder(project) && file.Path.Split('/').Length > 2).ToList();
        var declared = inFolders.SelectMany(file => file.Root.DescendantNodes().OfType<BaseTypeDeclarationSyntax>()
            .Select(type => $"{TopOf(file)}.{type.Identifier.Text}")).ToHashSet();
        var uses = inFolders.SelectMany(file => FoldersUsedBy(file, declared).Select(used => (TopOf(file), used)))
            .Where(static use => use.Item1 != use.used).Distinct().ToLookup(use => use.Item1, use => use.used);
        return from user in uses
               from used in user
               where Reaches(used, user.Key, [])
               select $"{user.Key} uses {used}";

        bool Reaches(string from, string to, HashSet<string> seen) =>
            from == to || (seen.Add(from) && uses[from].Any(next => Reaches(next, to, seen)));
    }

    private static IEnumerable<string> FoldersUsedBy(SourceFile file, HashSet<string> declared)
    {
        var project = file.Path.Split('/')[0];
        var imported = file.Root.DescendantNodes().OfType<UsingDirectiveSyntax>()
            .Select(static import => import.NamespaceOrType.ToString().Split('.'))
            .Where(parts => parts is ["TimeMachine", var name, _, ..] && name == project)
            .Select(static parts => parts[2]);

        // In an expression, a name such as Cluster.Plan could also be a member of a property.
        var qualified = file.Root.DescendantNodes().OfType<QualifiedNameSyntax>()
            .Select(static name => $"{name.Left.ToString().Split('.')[^1]}.{name.Right.Identifier.Text}")
            .Where(declared.Contains).Select(static name => name.Split('.')[0]);
        return file.IsUnder("Grains/Core") ? [] : imported.Concat(qualified);
    }

    private static string TopOf(SourceFile file) => file.Path.Split('/')[1];

    private static string FolderOf(SourceFile file) => file.Path[..file.Path.LastIndexOf('/')];
}
