using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace TimeMachine.Architecture.Tests;

/// <summary>Which folder of Core may know which. A folder is a namespace. Node and Loop may know all.</summary>
internal static class CoreArrows
{
    private const string CoreNamespace = "TimeMachine.Core.";
    private const string CoreFolder = "Grains/Core/";

    private static readonly string[] Binders = ["Node", "Loop"];

    /// <summary>The arrows, innermost first. Grains/Core/README.md shows the same table.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Allowed = new Dictionary<string, string[]>
    {
        ["Primitives"] = [],
        ["Encoding"] = ["Primitives"],
        ["Budgets"] = [],
        ["Peers"] = ["Primitives", "Encoding"],
        ["Raft"] = ["Primitives", "Encoding"],
        ["Log"] = ["Primitives", "Encoding"],
        ["Engine"] = ["Primitives", "Encoding", "Peers", "Raft", "Log"],
        ["Timetables"] = ["Primitives", "Encoding"],
        ["Replication"] = ["Primitives", "Encoding", "Raft", "Jobs"],
        ["Jobs"] = ["Primitives", "Encoding", "Raft", "Replication", "Timetables"],
        ["Catalog"] = ["Primitives", "Encoding", "Jobs", "Timetables"],
        ["Permits"] = ["Primitives", "Encoding", "Jobs", "Catalog"],
        ["SystemGroup"] = ["Primitives", "Encoding", "Raft", "Replication", "Jobs", "Catalog", "Permits"],
        ["Triggering"] = ["Primitives", "Encoding", "Budgets", "Peers", "Replication", "Jobs", "Catalog", "Permits"],
        ["Calls"] = ["Primitives", "Encoding", "Jobs", "SystemGroup", "Timetables"],
        ["Routing"] = ["Primitives", "Encoding", "Jobs", "Calls"],
        ["Cluster"] = ["Primitives", "Encoding", "Peers", "Routing"],
    };

    /// <summary>Every use of a folder that the using one may not know, once a file and folder.</summary>
    public static IEnumerable<string> Findings(CSharpCompilation compilation) =>
        CoreCompilation.ModelsOf(compilation)
            .Where(model => model.SyntaxTree.FilePath.StartsWith(CoreFolder, StringComparison.Ordinal))
            .SelectMany(model => Findings(model.SyntaxTree, model));

    private static IEnumerable<string> Findings(SyntaxTree tree, SemanticModel model)
    {
        var folder = tree.FilePath[CoreFolder.Length..].Split('/')[0];
        if (Binders.Contains(folder))
        {
            return [];
        }

        if (!Allowed.TryGetValue(folder, out var allowed))
        {
            return [$"{tree.FilePath}: {folder} has no arrows"];
        }

        return tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            .SelectMany(name => NamespacesOf(model, name))
            .Distinct<INamespaceSymbol?>(SymbolEqualityComparer.Default)
            .Select(FolderOf)
            .OfType<string>()
            .Where(used => used != folder && !allowed.Contains(used))
            .Distinct()
            .Select(used => $"{tree.FilePath}: {folder} uses {used}");
    }

    // The member's own place, and that of its type: `var` and chained calls name nothing.
    private static INamespaceSymbol?[] NamespacesOf(SemanticModel model, SimpleNameSyntax name)
    {
        var symbol = model.GetSymbolInfo(name).Symbol;
        var type = model.GetTypeInfo(name).Type;
        return [symbol is INamespaceSymbol ? null : symbol?.ContainingNamespace, type?.ContainingNamespace];
    }

    private static string? FolderOf(INamespaceSymbol? symbol)
    {
        var place = symbol?.ToDisplayString();
        return place is not null && place.StartsWith(CoreNamespace, StringComparison.Ordinal)
            ? place[CoreNamespace.Length..].Split('.')[0]
            : null;
    }
}
